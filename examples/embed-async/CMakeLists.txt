cmake_minimum_required(VERSION 4.4)
project(embed_async LANGUAGES C CXX)

if(NOT TARGET mqb::embedding) # not inside the source tree of mqbridge
    find_package(mqbridge REQUIRED)
endif()
add_executable(embed_async embed_async.cpp)
target_link_libraries(embed_async PRIVATE mqb::embedding)
