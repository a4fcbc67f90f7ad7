# file: one file as a source or a target of messages.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
find_package(ZLIB REQUIRED)
mqb_add_room(sdk/lib/files)
mqb_add_room(sdk/lib/formats)
add_library(file_parts OBJECT
    checkpoint/group_position.cpp checkpoint/place_table.cpp checkpoint/position_command.cpp checkpoint/read_mark.cpp
    checkpoint/shared_front.cpp config.cpp file_look.cpp file_name.cpp held_file.cpp input/consumer.cpp input/file_order.cpp
    input/followed_path.cpp input/input_file.cpp input/matched_files.cpp input/path_pattern.cpp input/rotation.cpp
    output/background_target.cpp output/output_claim.cpp output/output_file.cpp output/part_directory.cpp output/part_sender.cpp
    output/periodic_sync.cpp output/publisher.cpp output/rolled_files.cpp output/rolling.cpp output/target.cpp output/target_files.cpp
    output/shared_sync.cpp output/sync_choice.cpp
    packed/batch_packer.cpp packed/packed_input.cpp packed/sealed_blocks.cpp small_file.cpp
    whole/destination.cpp whole/file_bytes.cpp whole/file_series.cpp whole/growing_file.cpp whole/input.cpp whole/journal.cpp
    whole/output.cpp whole/part_series.cpp whole/progress_command.cpp whole/progress_table.cpp whole/single_file.cpp
    whole/timed_series.cpp checkpoint/incarnation.cpp checkpoint/incarnation_table.cpp input/record_stamps.cpp
    input/gap_finder.cpp input/change_watcher.cpp input/idle_wait.cpp whole/arrivals.cpp whole/message_output.cpp whole/removal.cpp
    whole/late_writes.cpp checkpoint/content_epochs.cpp input/read_history.cpp input/unmatched_rotations.cpp)
target_link_libraries(file_parts PUBLIC mqb::files mqb::formats Boost::json ZLIB::ZLIB)
target_include_directories(file_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
set_target_properties(file_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(file SURFACE surface.json SOURCES plugin.cpp LIBS file_parts CONFORMANCE testing/conformance.json)
if(COMMAND mqb_add_test)
    # Hundreds of real files, under sanitizers, beside other tests.
    mqb_add_test(file_test LABEL unit LIBS file_parts TIMEOUT 400 SOURCES plugin.cpp
        checkpoint/group_position_test.cpp checkpoint/place_table_test.cpp checkpoint/read_mark_test.cpp checkpoint/shared_front_test.cpp
        config_test.cpp encryption_config_test.cpp file_name_test.cpp input/consumer_test.cpp input/cut_moment_test.cpp
        input/followed_many_test.cpp input/followed_path_start_test.cpp input/followed_path_test.cpp input/matched_files_test.cpp
        input/matched_race_test.cpp input/matched_start_test.cpp input/path_pattern_test.cpp input/rotation_test.cpp
        input/source_numbers_test.cpp input/time_slice_test.cpp output/background_target_test.cpp output/output_claim_test.cpp
        output/part_directory_test.cpp output/periodic_sync_test.cpp output/publisher_csv_test.cpp output/publisher_parts_test.cpp
        output/publisher_rolling_test.cpp output/publisher_sync_test.cpp output/publisher_test.cpp output/rolled_files_test.cpp
        output/target_test.cpp packed/batch_packer_test.cpp packed/packed_input_test.cpp packed/packing_test.cpp
        packed/sealed_blocks_test.cpp testing/pread_under_test.cpp testing/sync_under_test.cpp whole/removal_test.cpp
        input/rotation_backup_test.cpp input/unmatched_rotations_test.cpp)
endif()
# By themselves: a case that one subject of a file skips is skipped for all of its endpoint.
if(TARGET mqbridge AND MQB_BUILD_TESTS)
    foreach(name IN ITEMS csv delete group packed pattern whole)
        add_test(NAME conformance.file_${name} COMMAND mqbridge conformance $<TARGET_FILE:plugin_file> --config "${CMAKE_CURRENT_SOURCE_DIR}/testing/conformance_${name}.json")
        set_tests_properties(conformance.file_${name} PROPERTIES LABELS conformance TIMEOUT 300)
    endforeach()
endif()

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(file_journal RUNS 3000 LIBS file_parts)
    mqb_add_fuzz(incarnations RUNS 3000 LIBS file_parts)
    if(TEST fuzz.file_journal AND IS_DIRECTORY /dev/shm)
        # Each mutation creates and removes files. On a disk, the long form exceeds its timeout.
        set_property(TEST fuzz.file_journal fuzz.incarnations APPEND PROPERTY ENVIRONMENT TMPDIR=/dev/shm)
    endif()
endif()
