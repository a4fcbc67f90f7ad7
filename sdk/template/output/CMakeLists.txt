cmake_minimum_required(VERSION 4.4)
project(@NAME@ LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(@NAME@ STRICT ARCHIVE SOURCES plugin.cpp TESTED never)
