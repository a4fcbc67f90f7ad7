cmake_minimum_required(VERSION 4.4)
project(gearman LANGUAGES CXX)
find_package(mqbridge-sdk REQUIRED)

mqb_add_plugin(gearman STRICT ARCHIVE SOURCES plugin.cpp LIBS gearman BUNDLE gearman TESTED real_server)
