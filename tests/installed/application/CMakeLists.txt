cmake_minimum_required(VERSION 4.4)
project(application LANGUAGES C CXX)

find_package(mqbridge REQUIRED)
add_executable(application application.cpp)
target_link_libraries(application PRIVATE mqb::embedding)
