cmake_minimum_required(VERSION 4.4)
project(embed_endpoint LANGUAGES C CXX)

if(NOT TARGET mqb::embedding) # not inside the source tree of mqbridge
    find_package(mqbridge REQUIRED)
endif()
add_executable(embed_endpoint embed_endpoint.cpp)
target_link_libraries(embed_endpoint PRIVATE mqb::embedding)
