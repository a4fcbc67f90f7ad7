# file: one file as a source or a target of messages.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
add_library(file_parts OBJECT
    checkpoint/group_position.cpp checkpoint/place_table.cpp checkpoint/read_mark.cpp checkpoint/shared_front.cpp config.cpp
    encryption_config.cpp file_look.cpp file_name.cpp formats/batch_packer.cpp formats/byte_pieces.cpp formats/csv/csv_cell.cpp
    formats/csv/csv_dialect.cpp formats/csv/csv_file_header.cpp formats/csv/csv_header.cpp formats/csv/csv_reader.cpp
    formats/csv/csv_row_end.cpp formats/csv/csv_type.cpp formats/csv/csv_writer.cpp formats/envelope_reader.cpp formats/envelope_writer.cpp
    formats/json/json_check.cpp formats/json/json_delimiter.cpp formats/json/json_leaves.cpp formats/json/json_string.cpp
    formats/json/json_walk.cpp formats/line_splitter.cpp formats/packed_input.cpp formats/packing.cpp formats/plain_envelope.cpp
    formats/record_writer.cpp formats/sealed_pieces.cpp held_file.cpp input/block.cpp input/consumer.cpp input/file_order.cpp
    input/file_start.cpp input/followed_path.cpp input/input_file.cpp input/intake.cpp input/matched_files.cpp input/path_pattern.cpp
    input/rotation.cpp output/output_claim.cpp output/output_file.cpp output/part_directory.cpp output/part_sender.cpp
    output/periodic_sync.cpp output/publisher.cpp output/rolled_files.cpp output/rolling.cpp output/source_position.cpp output/target.cpp
    output/target_files.cpp small_file.cpp utf8.cpp
    formats/csv/csv_layout.cpp formats/json/json_array_splitter.cpp formats/text_decoder.cpp input/csv_intake.cpp input/json_intake.cpp
    output/background_target.cpp checkpoint/position_command.cpp formats/iconv_decoder.cpp formats/record_frame.cpp input/binary_intake.cpp)
target_link_libraries(file_parts PUBLIC mqb::sdk mqb::codec Boost::json)
target_include_directories(file_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
set_target_properties(file_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(file SOURCES plugin.cpp LIBS file_parts CONFORMANCE testing/conformance.json)
if(COMMAND mqb_add_test)
    # Hundreds of real files, under sanitizers, beside other tests.
    mqb_add_test(file_test LABEL unit LIBS file_parts TIMEOUT 400 SOURCES plugin.cpp
        checkpoint/group_position_test.cpp checkpoint/place_table_test.cpp checkpoint/read_mark_test.cpp checkpoint/shared_front_test.cpp
        config_test.cpp encryption_config_test.cpp file_name_test.cpp formats/batch_packer_test.cpp formats/csv/csv_dialect_test.cpp
        formats/csv/csv_file_header_test.cpp formats/csv/csv_header_test.cpp formats/csv/csv_reader_test.cpp
        formats/csv/csv_round_trip_test.cpp formats/csv/csv_row_end_test.cpp formats/csv/csv_type_test.cpp formats/csv/csv_writer_test.cpp
        formats/envelope_reader_test.cpp formats/envelope_writer_test.cpp formats/json/json_check_test.cpp
        formats/json/json_delimiter_test.cpp formats/json/json_leaves_test.cpp formats/json/json_string_test.cpp
        formats/json/json_walk_test.cpp formats/line_splitter_test.cpp formats/packed_input_test.cpp formats/packing_test.cpp
        formats/sealed_pieces_test.cpp input/block_test.cpp input/consumer_test.cpp input/cut_moment_test.cpp input/file_start_test.cpp
        input/followed_many_test.cpp input/followed_path_start_test.cpp input/followed_path_test.cpp input/matched_files_test.cpp
        input/matched_race_test.cpp input/matched_start_test.cpp input/path_pattern_test.cpp input/rotation_test.cpp
        input/source_numbers_test.cpp output/output_claim_test.cpp output/part_directory_test.cpp output/periodic_sync_test.cpp
        output/publisher_csv_test.cpp output/publisher_parts_test.cpp output/publisher_rolling_test.cpp output/publisher_sync_test.cpp
        output/publisher_test.cpp output/rolled_files_test.cpp output/target_test.cpp output/background_target_test.cpp
        input/time_slice_test.cpp random_test.cpp testing/pread_under_test.cpp
        testing/sync_under_test.cpp utf8_test.cpp)
endif()
# By themselves: a case that one subject of a file skips is skipped for all of its endpoint.
if(TARGET mqbridge AND MQB_BUILD_TESTS)
    foreach(name IN ITEMS csv delete group packed pattern)
        add_test(NAME conformance.file_${name} COMMAND mqbridge conformance $<TARGET_FILE:plugin_file> --config "${CMAKE_CURRENT_SOURCE_DIR}/testing/conformance_${name}.json")
        set_tests_properties(conformance.file_${name} PROPERTIES LABELS conformance TIMEOUT 300)
    endforeach()
endif()
