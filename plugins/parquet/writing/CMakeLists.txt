# JSON rows to Parquet.
add_library(parquet_writing STATIC cells.cpp column_buffer.cpp file_encoder.cpp file_schema.cpp fixed_values.cpp inference.cpp
    numbers.cpp scalars.cpp schema.cpp shredder.cpp stated_types.cpp table.cpp task_thread.cpp times.cpp widening.cpp writer.cpp)
target_include_directories(parquet_writing PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(parquet_writing PUBLIC mqb::json mqb::types PRIVATE arrow_parquet mqb::formats parquet_reading)
set_target_properties(parquet_writing PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(parquet_writer_test LABEL unit SOURCES writer_test.cpp LIBS parquet_writing)
endif()
