cmake_minimum_required(VERSION 4.4)
project(@NAME@ LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
find_package(mqbridge-sdk REQUIRED COMPONENTS tcp)
enable_testing()

mqb_add_plugin(@NAME@ STRICT ARCHIVE SOURCES plugin.cpp LIBS mqb::tcp TESTED never CONFORMANCE conformance.json)
