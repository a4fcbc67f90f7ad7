cmake_minimum_required(VERSION 3.25)
project(inbox LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(inbox SOURCES plugin.cpp)
