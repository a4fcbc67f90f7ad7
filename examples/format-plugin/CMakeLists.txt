cmake_minimum_required(VERSION 4.4)
project(framed LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(framed SOURCES plugin.cpp CONFORMANCE conformance.json)
