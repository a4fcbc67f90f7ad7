add_library(parquet_reading STATIC column_cursor.cpp file_reader.cpp file_types.cpp row_assembler.cpp source_file.cpp value_text.cpp)
target_link_libraries(parquet_reading PUBLIC arrow_parquet mqb::sdk mqb::types PRIVATE mqb::formats)
set_target_properties(parquet_reading PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_test(parquet_reader_test LABEL unit SOURCES file_reader_test.cpp LIBS parquet_reading)
