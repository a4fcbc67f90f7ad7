cmake_minimum_required(VERSION 4.4)
project(embed_route LANGUAGES C CXX)

if(NOT TARGET mqb::embedding) # not inside the source tree of mqbridge
    find_package(mqbridge REQUIRED)
endif()
add_executable(embed_route embed_route.cpp)
target_link_libraries(embed_route PRIVATE mqb::embedding)
