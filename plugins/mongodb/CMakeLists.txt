# mongodb: collections as queues, as streams of changes and as targets, through libmongoc. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_mongodb LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(mongodb_client QUIET IMPORTED_TARGET libmongoc-1.0)
mqb_plugin_needs(mongodb mongodb_client_FOUND "libmongoc 1.x (Debian: libmongoc-dev)")

if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()
if(COMMAND mqb_add_room)
    mqb_add_room(sdk/lib/changes)
else()
    set(MQB_SDK_LIB "${CMAKE_CURRENT_SOURCE_DIR}/../../sdk/lib" CACHE PATH "The directory sdk/lib of mqbridge's sources")
    add_subdirectory("${MQB_SDK_LIB}/json" json)
    add_subdirectory("${MQB_SDK_LIB}/types" types)
    add_subdirectory("${MQB_SDK_LIB}/changes" changes)
endif()

mqb_add_plugin(mongodb SURFACE surface.json LIBS mqb::changes mqb::support PkgConfig::mongodb_client mqb::json
    SOURCES capture.cpp checkpoint.cpp client.cpp config.cpp consumer.cpp content_id.cpp extended_json.cpp joint_query.cpp oplog_mark.cpp parsed_json.cpp plugin.cpp pool.cpp publisher.cpp queue.cpp store.cpp stored_form.cpp upsert.cpp
    change_event_format.cpp change_mapper.cpp change_write.cpp connect_document.cpp connect_mapper.cpp debezium_format.cpp java_json.cpp key_change_journal.cpp row_document.cpp
    collection_limits.cpp exact_number.cpp query_changes.cpp server_failures.cpp time_series.cpp typed_document.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(connect_document RUNS 20000)
    mqb_add_fuzz(server_failures RUNS 20000)
endif()
