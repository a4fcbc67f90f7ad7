# sqlite: the embedded store, and queues in a local file. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 3.25)
    project(mqb_sqlite LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(SQLite3 3.35 REQUIRED)

mqb_add_plugin(sqlite SURFACE surface.json SOURCES buffer.cpp buffer_file.cpp connection.cpp entries.cpp plugin.cpp queue.cpp store_file.cpp LIBS SQLite::SQLite3 CONFORMANCE conformance.json)
