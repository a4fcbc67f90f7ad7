# changes: reads messages as changes of tables, for outputs to link privately.
add_library(mqb_changes STATIC field_type.cpp loose_json.cpp metadata_types.cpp reader.cpp row_decoder.cpp row_schema.cpp value_text.cpp)
add_library(mqb::changes ALIAS mqb_changes)
target_include_directories(mqb_changes PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_compile_features(mqb_changes PUBLIC cxx_std_23)
target_link_libraries(mqb_changes PUBLIC mqb::sdk mqb::json mqb::types)
set_target_properties(mqb_changes PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(changes_reader SINGLE_THREADED LABEL unit SOURCES reader_test.cpp LIBS mqb_changes)
endif()
