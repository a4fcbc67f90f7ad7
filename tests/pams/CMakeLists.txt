# pams: a stand-in for the MessageQ library, which the plugin messageq opens in tests. It is never installed.
if(NOT TARGET plugin_messageq OR NOT TARGET mqb_mqi)
    return()
endif()
find_package(SQLite3 REQUIRED)
add_library(test_pams SHARED calls.cpp program.cpp)
target_link_libraries(test_pams PRIVATE mqb_mqi SQLite3::SQLite3)
target_include_directories(test_pams PRIVATE "${PROJECT_SOURCE_DIR}")
set_target_properties(test_pams PROPERTIES OUTPUT_NAME pams CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
