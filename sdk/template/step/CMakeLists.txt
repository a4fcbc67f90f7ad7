cmake_minimum_required(VERSION 4.4)
project(@NAME@ LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED COMPONENTS step)

mqb_add_plugin(@NAME@ STRICT ARCHIVE SOURCES plugin.cpp LIBS mqb::step TESTED not_applicable)
