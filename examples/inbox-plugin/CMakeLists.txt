cmake_minimum_required(VERSION 4.4)
project(inbox LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(inbox SOURCES plugin.cpp)
