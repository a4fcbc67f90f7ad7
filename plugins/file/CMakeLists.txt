# file: one file as a source or a target of messages.
find_package(Boost 1.81 REQUIRED COMPONENTS json)
add_library(file_parts OBJECT
    base64.cpp batch_packer.cpp block.cpp byte_pieces.cpp config.cpp consumer.cpp csv_cell.cpp csv_dialect.cpp csv_file_header.cpp
    csv_header.cpp csv_reader.cpp csv_row_end.cpp csv_type.cpp csv_writer.cpp encryption_config.cpp envelope_reader.cpp envelope_writer.cpp
    file_look.cpp file_name.cpp file_order.cpp file_start.cpp followed_path.cpp followed_path_cut.cpp followed_path_start.cpp
    group_position.cpp held_file.cpp input_file.cpp intake.cpp json_check.cpp json_delimiter.cpp json_leaves.cpp json_string.cpp
    json_walk.cpp line_splitter.cpp matched_files.cpp output_claim.cpp output_file.cpp packed_input.cpp packing.cpp part_directory.cpp
    part_sender.cpp path_pattern.cpp periodic_sync.cpp place_table.cpp plain_envelope.cpp publisher.cpp read_mark.cpp record_writer.cpp
    rolled_files.cpp rolling.cpp rotation.cpp sealed_pieces.cpp shared_front.cpp small_file.cpp source_position.cpp target.cpp
    target_files.cpp utf8.cpp)
target_link_libraries(file_parts PUBLIC mqb::sdk mqb::codec Boost::json)
set_target_properties(file_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(file SOURCES plugin.cpp LIBS file_parts CONFORMANCE conformance.json)
if(COMMAND mqb_add_test)
    # Hundreds of real files, under sanitizers, beside other tests.
    mqb_add_test(file_test LABEL unit LIBS file_parts TIMEOUT 400 SOURCES plugin.cpp
        base64_test.cpp batch_packer_test.cpp block_test.cpp config_test.cpp consumer_test.cpp csv_dialect_test.cpp csv_file_header_test.cpp
        csv_header_test.cpp csv_reader_test.cpp csv_round_trip_test.cpp csv_row_end_test.cpp csv_type_test.cpp csv_writer_test.cpp
        cut_moment_test.cpp encryption_config_test.cpp envelope_reader_test.cpp envelope_writer_test.cpp file_name_test.cpp
        file_start_test.cpp followed_many_test.cpp followed_path_start_test.cpp followed_path_test.cpp group_position_test.cpp
        json_check_test.cpp json_delimiter_test.cpp json_leaves_test.cpp json_string_test.cpp json_walk_test.cpp line_splitter_test.cpp
        matched_files_test.cpp matched_start_test.cpp output_claim_test.cpp packed_input_test.cpp packing_test.cpp part_directory_test.cpp
        path_pattern_test.cpp periodic_sync_test.cpp place_table_test.cpp pread_under_test.cpp publisher_csv_test.cpp
        publisher_parts_test.cpp publisher_rolling_test.cpp publisher_sync_test.cpp publisher_test.cpp random_test.cpp read_mark_test.cpp
        rolled_files_test.cpp rotation_test.cpp sealed_pieces_test.cpp shared_front_test.cpp source_numbers_test.cpp sync_under_test.cpp
        target_test.cpp utf8_test.cpp)
endif()
# By themselves: a case that one subject of a file skips is skipped for all of its endpoint.
if(TARGET mqbridge AND MQB_BUILD_TESTS)
    foreach(name IN ITEMS csv delete group packed pattern)
        add_test(NAME conformance.file_${name} COMMAND mqbridge conformance $<TARGET_FILE:plugin_file> --config "${CMAKE_CURRENT_SOURCE_DIR}/conformance_${name}.json")
        set_tests_properties(conformance.file_${name} PROPERTIES LABELS conformance TIMEOUT 300)
    endforeach()
endif()
