# A plugin with user exits for the ibmmq endpoint. It also builds on its own against an installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_transaction_code LANGUAGES C)
    find_package(mqbridge-sdk REQUIRED)
endif()
set(MQB_PLUGIN_OUTPUT_DIR "${CMAKE_CURRENT_BINARY_DIR}")
mqb_add_plugin(transaction_code SOURCES transaction_code.c LIBS $<TARGET_NAME_IF_EXISTS:mqb_mqi> NO_INSTALL)
