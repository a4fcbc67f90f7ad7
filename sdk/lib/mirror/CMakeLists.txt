# mirror: what captures and mirrors exchange about whole tables, and the decisions that all mirrors share. Plugins link it privately.
add_library(mqb_mirror STATIC comparison.cpp follower.cpp guards.cpp marker.cpp report.cpp saved_table.cpp table_record.cpp)
add_library(mqb::mirror ALIAS mqb_mirror)
target_include_directories(mqb_mirror PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_compile_features(mqb_mirror PUBLIC cxx_std_23)
target_link_libraries(mqb_mirror PUBLIC mqb::sdk)
set_target_properties(mqb_mirror PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(mirror_follower SINGLE_THREADED LABEL unit SOURCES follower_test.cpp saved_table_test.cpp LIBS mqb_mirror)
endif()
