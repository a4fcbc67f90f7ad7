cmake_minimum_required(VERSION 3.25)
project(udp LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(udp SOURCES plugin.cpp)
