cmake_minimum_required(VERSION 4.4)
project(udp LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(udp SOURCES plugin.cpp)
