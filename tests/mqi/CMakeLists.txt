# mqi: a queue manager for tests, as the library that the plugin ibmmq opens. Never installed.
if(NOT TARGET mqb_mqi)
    return()
endif()
find_package(SQLite3 REQUIRED)
add_library(test_mqi SHARED calls.cpp conversion.cpp getting.cpp properties.cpp putting.cpp selection.cpp session.cpp)
target_link_libraries(test_mqi PUBLIC mqb_mqi PRIVATE SQLite3::SQLite3)
target_include_directories(test_mqi PUBLIC "${PROJECT_SOURCE_DIR}")
set_target_properties(test_mqi PROPERTIES OUTPUT_NAME mqic_r CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
