# sqlx: SQL tables as inputs, outputs and stores, and change capture from PostgreSQL and MySQL.
find_package(PkgConfig QUIET)
pkg_check_modules(libpq QUIET IMPORTED_TARGET libpq>=14)
mqb_plugin_needs(sqlx libpq_FOUND "libpq 14 or later (Debian: libpq-dev)")
pkg_check_modules(libmariadb QUIET IMPORTED_TARGET libmariadb)
mqb_plugin_needs(sqlx libmariadb_FOUND "MariaDB Connector/C (Debian: libmariadb-dev)")
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_library(MQB_zstd_LIBRARY zstd REQUIRED)
mqb_add_room(sdk/lib/changes)
mqb_add_room(sdk/lib/support)
mqb_add_room(sdk/lib/types)

# mqb_sqlx_library(NAME DIRECTORIES directory… [USES name…] [LIBS library…])
#
# Builds the static library sqlx_NAME. A directory may include those before it, and those of the libraries that it uses, also indirectly.
function(mqb_sqlx_library name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "DIRECTORIES;USES;LIBS")
    set(visible "")
    foreach(used IN LISTS arg_USES)
        list(APPEND visible ${sqlx_visible_${used}})
    endforeach()
    set(sources "")
    foreach(directory IN LISTS arg_DIRECTORIES)
        list(APPEND visible ${directory})
        list(JOIN visible "," allowed)
        list(APPEND sqlx_include_rules "-Dallowed_${directory}=${allowed}")
        file(GLOB_RECURSE found RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${directory}/*.cpp")
        list(APPEND sources ${found})
    endforeach()
    list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
    set(sqlx_visible_${name} ${visible} PARENT_SCOPE)
    set(sqlx_include_rules ${sqlx_include_rules} PARENT_SCOPE)

    list(TRANSFORM arg_USES PREPEND sqlx_)
    add_library(sqlx_${name} STATIC ${sources})
    target_include_directories(sqlx_${name} PUBLIC .)
    target_link_libraries(sqlx_${name} PUBLIC ${arg_USES} ${arg_LIBS})
    set_target_properties(sqlx_${name} PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
endfunction()

mqb_sqlx_library(database DIRECTORIES sql dialects drivers options
    LIBS mqb::changes mqb::mirror mqb::support mqb::types PkgConfig::libpq PkgConfig::libmariadb SQLite3::SQLite3 mqb::json OpenSSL::Crypto)
mqb_sqlx_library(state DIRECTORIES state USES database)
mqb_sqlx_library(digest DIRECTORIES digest USES database)
mqb_sqlx_library(output DIRECTORIES schema repair exactly_once output USES digest)
mqb_sqlx_library(events DIRECTORIES source events snapshot USES database)
mqb_sqlx_library(input DIRECTORIES input USES events)
mqb_sqlx_library(postgres_capture DIRECTORIES capture USES events)
mqb_sqlx_library(mysql_capture DIRECTORIES binlog mysql USES events LIBS ZLIB::ZLIB ${MQB_zstd_LIBRARY})
mqb_sqlx_library(comparison_input DIRECTORIES comparison_input USES digest postgres_capture mysql_capture)

mqb_add_plugin(sqlx SURFACE surface.json SOURCES consumer.cpp endpoint_config.cpp plugin.cpp store.cpp
    LIBS sqlx_comparison_input sqlx_input sqlx_output sqlx_postgres_capture sqlx_mysql_capture sqlx_state)

mqb_add_test(sqlx_unit SINGLE_THREADED LABEL unit LIBS sqlx_output sqlx_postgres_capture sqlx_mysql_capture sqlx_state
    SOURCES binlog/assembler_test.cpp capture/pgoutput_test.cpp dialects/type_mapping_test.cpp output/change_planner_test.cpp
        output/table_statements_test.cpp schema/field_converter_test.cpp state/decision_test.cpp
    DEFINITIONS MQB_SQLX_RECORDED="${CMAKE_CURRENT_SOURCE_DIR}/tests/recorded")

if(MQB_BUILD_TESTS)
    add_test(NAME sqlx_includes COMMAND "${CMAKE_COMMAND}" ${sqlx_include_rules} -P "${CMAKE_CURRENT_SOURCE_DIR}/tests/includes.cmake")
    set_tests_properties(sqlx_includes PROPERTIES LABELS "unit;plugin.sqlx")
endif()

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(binlog LIBS sqlx_mysql_capture)
    mqb_add_fuzz(debezium_values RUNS 30000 LIBS sqlx_events simdjson::simdjson)
    mqb_add_fuzz(pgoutput LIBS sqlx_postgres_capture)
    mqb_add_fuzz(snapshot_progress LIBS sqlx_events)
    mqb_add_fuzz(sql_text LIBS sqlx_database)
    mqb_add_fuzz(sql_types RUNS 30000 LIBS sqlx_output)
endif()
