cmake_minimum_required(VERSION 4.4)
project(embed_typed LANGUAGES C CXX)

if(NOT TARGET mqb::embedding) # not inside the source tree of mqbridge
    find_package(mqbridge REQUIRED)
endif()
add_executable(embed_typed embed_typed.cpp)
target_link_libraries(embed_typed PRIVATE mqb::embedding)
