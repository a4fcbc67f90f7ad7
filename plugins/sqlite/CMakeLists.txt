# sqlite: the embedded store, and queues in a local file. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_sqlite LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(SQLite3 3.35 REQUIRED)

mqb_add_plugin(sqlite SURFACE surface.json LIBS SQLite3::SQLite3 CONFORMANCE conformance.json
    SOURCES buffer.cpp buffer_file.cpp connection.cpp disk_space.cpp entries.cpp page_releaser.cpp page_scanner.cpp plugin.cpp
    progress_file.cpp queue.cpp queue_file.cpp rebuild.cpp store_file.cpp write_log.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(queue_pages RUNS 10000 SOURCES page_scanner.cpp LIBS mqb::sdk)
endif()

if(COMMAND mqb_add_test)
    mqb_add_test(sqlite_write_log SINGLE_THREADED LABEL unit TIMEOUT 120 LIBS mqb::sdk SQLite3::SQLite3
        SOURCES connection.cpp entries.cpp write_log.cpp write_log_test.cpp)
endif()
