# old-plugins: plugins that are built with the headers of a release, in routes of today's host.
# v1/ holds unchanged copies of the files of a78fc15; never edit them. The headers of later releases come from archives in old-data.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(script "${CMAKE_CURRENT_BINARY_DIR}/exports.version")
file(CONFIGURE OUTPUT "${script}" CONTENT "{ global: mqb_plugin_v1; local: *; };\n")

# The language standards of these releases.
set(CMAKE_C_STANDARD 11)
set(CMAKE_CXX_STANDARD 20)

foreach(release IN ITEMS 4fd0147c 811e4341)
    set(released "${CMAKE_CURRENT_BINARY_DIR}/${release}")
    if(NOT EXISTS "${released}/sdk/template/surface.json")
        file(ARCHIVE_EXTRACT INPUT "${PROJECT_SOURCE_DIR}/tests/old-data/${release}-sdk.tar.gz" DESTINATION "${released}" TOUCH)
    endif()
    set(headers_of_${release} "${released}/plugin-api/include" "${released}/sdk/include")
endforeach()

set(starter "${CMAKE_CURRENT_BINARY_DIR}/starter")
block()
    set(NAME starter)
    foreach(file IN ITEMS plugin.cpp surface.json routes.yaml in.txt)
        configure_file("${CMAKE_CURRENT_BINARY_DIR}/4fd0147c/sdk/template/${file}" "${starter}/${file}" @ONLY)
    endforeach()
endblock()

function(mqb_add_old_plugin name)
    cmake_parse_arguments(arg "" "SURFACE" "HEADERS;SOURCES" ${ARGN})
    set(target old_frozen_${name})
    add_library(${target} MODULE ${arg_SOURCES})
    if(arg_SURFACE)
        set(surface "${CMAKE_CURRENT_BINARY_DIR}/${name}_surface.cpp")
        add_custom_command(OUTPUT "${surface}" DEPENDS "${arg_SURFACE}"
            COMMAND "${CMAKE_COMMAND}" "-DINPUT=${arg_SURFACE}" "-DOUTPUT=${surface}" -P "${MQB_SDK_CMAKE_DIR}/embed_surface.cmake")
        target_sources(${target} PRIVATE "${surface}")
    endif()
    # As system headers, they get no warnings from compilers that are newer than they are.
    target_include_directories(${target} SYSTEM PRIVATE v1/plugins ${arg_HEADERS})
    target_compile_options(${target} PRIVATE "SHELL:$<$<COMPILE_LANGUAGE:CXX>:-include cstdint>") # GCC 15 no longer includes it for them
    target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:mqb_sdk,INTERFACE_COMPILE_OPTIONS>)
    target_link_options(${target} PRIVATE "LINKER:--version-script=${script}")
    set_target_properties(${target} PROPERTIES OUTPUT_NAME mqb_${name} LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/frozen")
endfunction()

mqb_add_old_plugin(tiny HEADERS v1/include SOURCES v1/plugins/tiny.c)
mqb_add_old_plugin(nesting HEADERS v1/include SOURCES v1/plugins/nesting.cpp)
mqb_add_old_plugin(mortal HEADERS v1/include SOURCES v1/plugins/mortal.cpp)
mqb_add_old_plugin(old HEADERS v1/include SOURCES old.cpp v1/plugins/store/store.cpp)
mqb_add_old_plugin(starter HEADERS ${headers_of_4fd0147c} SOURCES "${starter}/plugin.cpp" SURFACE "${starter}/surface.json")
mqb_add_old_plugin(surfaced HEADERS ${headers_of_811e4341} SOURCES surfaced.cpp SURFACE "${CMAKE_CURRENT_SOURCE_DIR}/surfaced.json")

add_test(NAME old_plugins.frozen_headers COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/old_plugins_test.py")
set_tests_properties(old_plugins.frozen_headers PROPERTIES LABELS abi TIMEOUT 300 ENVIRONMENT
    "${MQB_TEST_ENVIRONMENT};MQB_OLD_PLUGINS=${CMAKE_CURRENT_BINARY_DIR}/frozen")
