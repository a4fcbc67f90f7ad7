cmake_minimum_required(VERSION 4.4)
project(logbook LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED COMPONENTS http_sink)

mqb_add_plugin(logbook SOURCES plugin.cpp LIBS mqb::http_sink)
