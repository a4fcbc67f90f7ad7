# sqlite: the embedded store, and queues in a local file. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_sqlite LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(SQLite3 3.35 REQUIRED)

mqb_add_plugin(sqlite SURFACE surface.json LIBS SQLite3::SQLite3 CONFORMANCE conformance.json
    SOURCES buffer.cpp buffer_file.cpp connection.cpp disk_space.cpp entries.cpp page_releaser.cpp page_scanner.cpp plugin.cpp
    progress_file.cpp queue.cpp queue_file.cpp rebuild.cpp store_file.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(queue_pages RUNS 10000 SOURCES page_scanner.cpp LIBS mqb::sdk)
endif()
