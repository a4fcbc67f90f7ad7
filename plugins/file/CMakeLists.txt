# file: one file as a source or a target of messages.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
find_package(ZLIB REQUIRED)
mqb_add_room(sdk/lib/files)
mqb_add_room(sdk/lib/formats)
# The state machine of the input. It does no I/O, and needs nothing of the SDK but a hash.
add_library(file_progress STATIC
    progress/completeness.cpp progress/content_match.cpp progress/file_tracker.cpp progress/fingerprint.cpp progress/progress_table.cpp
    progress/reconcile_candidates.cpp progress/reconcile_copies.cpp progress/reconcile_known.cpp progress/reconcile_new.cpp
    progress/reconciliation.cpp progress/rotation_names.cpp)
target_link_libraries(file_progress PUBLIC mqb::files)
target_include_directories(file_progress PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
add_library(file_parts OBJECT
    config.cpp file_look.cpp file_name.cpp held_file.cpp small_file.cpp
    output/background_target.cpp output/output_claim.cpp output/output_file.cpp output/part_directory.cpp output/part_sender.cpp
    output/periodic_sync.cpp output/publisher.cpp output/rolled_files.cpp output/rolling.cpp output/target.cpp output/target_files.cpp
    output/shared_sync.cpp output/sync_choice.cpp
    packed/batch_packer.cpp packed/packed_input.cpp packed/sealed_blocks.cpp
    whole/destination.cpp whole/file_bytes.cpp whole/file_series.cpp whole/growing_file.cpp whole/journal.cpp whole/message_output.cpp
    whole/output.cpp whole/part_series.cpp whole/single_file.cpp whole/timed_series.cpp
    checkpoint/content_epochs.cpp checkpoint/entry_text.cpp checkpoint/incarnation.cpp checkpoint/incarnation_table.cpp
    checkpoint/old_positions.cpp checkpoint/position_command.cpp checkpoint/position_store.cpp checkpoint/read_mark.cpp
    checkpoint/shared_front.cpp
    table/config.cpp table/endpoint.cpp table/row_index.cpp table/shared_table.cpp table/table_reader.cpp
    inbox/inbox.cpp inbox/late_writes.cpp inbox/outcome_report.cpp inbox/removal.cpp
    input/change_watcher.cpp input/disk_probe.cpp input/file_input.cpp input/file_lister.cpp input/gap_finder.cpp input/idle_wait.cpp
    input/input_file.cpp input/input_plan.cpp input/link_targets.cpp input/path_pattern.cpp input/queue_cutter.cpp input/record_stamps.cpp
    input/streamed_reader.cpp input/tracked_descriptors.cpp input/tracked_files.cpp input/tracked_listing.cpp input/tracked_positions.cpp
    input/tracked_reading.cpp input/whole_reader.cpp input/writer_evidence.cpp)
target_link_libraries(file_parts PUBLIC file_progress mqb::files mqb::formats Boost::json ZLIB::ZLIB)
target_include_directories(file_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
set_target_properties(file_progress file_parts PROPERTIES
    POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(file SURFACE surface.json SOURCES plugin.cpp LIBS file_parts CONFORMANCE testing/conformance.json)
if(COMMAND mqb_add_test)
    # Hundreds of real files, under sanitizers, beside other tests.
    mqb_add_test(file_test LABEL unit LIBS file_parts TIMEOUT 400 SOURCES plugin.cpp
        checkpoint/group_position_test.cpp checkpoint/position_store_test.cpp checkpoint/read_mark_test.cpp checkpoint/shared_front_test.cpp
        config_test.cpp encryption_config_test.cpp file_name_test.cpp input/consumer_test.cpp input/cut_moment_test.cpp
        input/followed_many_test.cpp input/followed_path_start_test.cpp input/followed_path_test.cpp input/matched_files_test.cpp
        input/matched_race_test.cpp input/matched_start_test.cpp input/path_pattern_test.cpp input/rotation_test.cpp
        input/source_numbers_test.cpp input/time_slice_test.cpp output/background_target_test.cpp output/output_claim_test.cpp
        output/part_directory_test.cpp output/periodic_sync_test.cpp output/publisher_csv_test.cpp output/publisher_parts_test.cpp
        output/publisher_rolling_test.cpp output/publisher_sync_test.cpp output/publisher_test.cpp output/rolled_files_test.cpp
        output/target_test.cpp packed/batch_packer_test.cpp packed/packed_input_test.cpp packed/packing_test.cpp
        packed/sealed_blocks_test.cpp testing/pread_under_test.cpp testing/sync_under_test.cpp inbox/removal_test.cpp
        input/rotation_backup_test.cpp input/unmatched_rotations_test.cpp input/unfinished_test.cpp)
endif()
if(MQB_BUILD_TESTS)
    # The long form is `file_simulation 1 100000`.
    add_executable(file_simulation progress/simulation/main.cpp progress/simulation/scenario.cpp progress/simulation/simulated_input.cpp)
    target_link_libraries(file_simulation PRIVATE file_progress)
    set_target_properties(file_simulation PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
    add_dependencies(tests_file file_simulation)
    add_dependencies(test_helpers file_simulation)
    add_test(NAME file_simulation COMMAND file_simulation 1 2000)
    set_tests_properties(file_simulation PROPERTIES LABELS "unit;plugin.file" TIMEOUT 400)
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
    mqb_add_fuzz(file_positions RUNS 3000 LIBS file_parts)
    mqb_add_fuzz(incarnations RUNS 3000 LIBS file_parts)
    if(TEST fuzz.file_journal AND IS_DIRECTORY /dev/shm)
        # Each mutation creates and removes files. On a disk, the long form exceeds its timeout.
        set_property(TEST fuzz.file_journal fuzz.incarnations APPEND PROPERTY ENVIRONMENT TMPDIR=/dev/shm)
    endif()
endif()
