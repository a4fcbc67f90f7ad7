cmake_minimum_required(VERSION 4.4)
project(@NAME@ LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
find_package(mqbridge-sdk REQUIRED)
enable_testing()

mqb_add_plugin(@NAME@ STRICT ARCHIVE SOURCES plugin.cpp SURFACE surface.json CONFORMANCE conformance.json)

add_executable(@NAME@_test plugin_test.cpp plugin.cpp)
target_link_libraries(@NAME@_test PRIVATE mqb::sdk)
target_compile_features(@NAME@_test PRIVATE cxx_std_23)
target_compile_definitions(@NAME@_test PRIVATE MQB_SDK_STRICT)
add_test(NAME @NAME@_test COMMAND @NAME@_test)
