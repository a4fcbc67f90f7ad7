cmake_minimum_required(VERSION 4.4)
project(embed_direct LANGUAGES C CXX)

if(NOT TARGET mqb::embedding) # not inside the source tree of mqbridge
    find_package(mqbridge REQUIRED)
endif()
add_executable(embed_direct embed_direct.cpp)
target_link_libraries(embed_direct PRIVATE mqb::embedding)
