# formats: the record formats of files, objects and HTTP bodies, for plugins to link privately.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
add_library(mqb_formats STATIC
    built-in/built_in.cpp built-in/intake_reader.cpp format.cpp plugin/plugin_format.cpp plugin/plugin_reader.cpp plugin/plugin_source.cpp
    plugin/plugin_writer.cpp plugin/spool.cpp unpacked_stream.cpp
    csv/csv_cell.cpp csv/csv_dialect.cpp csv/csv_file_header.cpp csv/csv_header.cpp csv/csv_layout.cpp csv/csv_reader.cpp
    csv/csv_directive.cpp csv/csv_shape.cpp csv/csv_titles.cpp
    csv/csv_row_end.cpp csv/csv_type.cpp csv/csv_writer.cpp encryption_config.cpp envelope_reader.cpp envelope_writer.cpp
    format_options.cpp intake/binary_intake.cpp intake/block.cpp intake/csv_intake.cpp intake/file_start.cpp
    intake/decoded_text.cpp intake/intake.cpp intake/long_record.cpp intake/json_intake.cpp intake/record_decoder.cpp
    json/json_array_splitter.cpp json/json_check.cpp json/json_delimiter.cpp json/json_leaves.cpp
    json/json_string.cpp line_splitter.cpp naming/source_position.cpp packing.cpp plain_envelope.cpp record_frame.cpp
    framing/counted_splitter.cpp framing/stream_reader.cpp framing/text_splitter.cpp
    record_writer.cpp text_decoder.cpp text_encoding.cpp whole_format.cpp)
add_library(mqb::formats ALIAS mqb_formats)
target_include_directories(mqb_formats PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_formats PUBLIC mqb::sdk mqb::codec mqb::json PRIVATE mqb::re2)
set_target_properties(mqb_formats PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(record_formats_test SINGLE_THREADED LABEL unit LIBS mqb_formats Boost::json TIMEOUT 400 SOURCES
        csv/csv_dialect_test.cpp csv/csv_file_header_test.cpp csv/csv_header_test.cpp csv/csv_reader_test.cpp csv/csv_round_trip_test.cpp
        csv/csv_row_end_test.cpp csv/csv_type_test.cpp csv/csv_writer_test.cpp envelope_reader_test.cpp envelope_writer_test.cpp
        intake/block_test.cpp intake/file_start_test.cpp json/json_check_test.cpp json/json_delimiter_test.cpp json/json_leaves_test.cpp
        json/json_children_test.cpp json/json_string_test.cpp line_splitter_test.cpp random_test.cpp utf8_test.cpp
        format_test.cpp intake/decoded_text_test.cpp intake/record_decoder_test.cpp)
endif()
