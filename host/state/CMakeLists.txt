# state: the state directory, and the dead letters of the host on disk. Knows core, SQLite and nothing of plugins or route files.
add_library(mqb_state STATIC
    database.cpp
    dead_letter_source.cpp
    dead_letter_source_factory.cpp
    disk_reserve.cpp
    file_tables.cpp
    journal_block.cpp
    journal_file.cpp
    journal_index.cpp
    journal_markers.cpp
    journal_search.cpp
    journal_writer.cpp
    letter.cpp
    letter_archive.cpp
    letter_edits.cpp
    letter_json.cpp
    letter_recovery.cpp
    letter_stamp.cpp
    letter_tables.cpp
    letter_transaction.cpp
    letter_transfer.cpp
    letter_writer.cpp
    metadata_entry.cpp
    phase_mark_files.cpp
    replay_claim.cpp
    replay_plan.cpp
    route_file_copy.cpp
    route_origins.cpp
    route_waiting.cpp
    server_store.cpp
    server_letters.cpp
    sqlite_dead_letters.cpp
    state_directory.cpp
    state_server.cpp
    step_directories.cpp
    stored_letter.cpp
    task_thread.cpp
    utf8.cpp
    waiting_archive.cpp
    waiting_json.cpp
    waiting_transaction.cpp
    waiting_transfer.cpp)
add_library(mqb::state ALIAS mqb_state)
target_compile_features(mqb_state PUBLIC cxx_std_23)
target_link_libraries(mqb_state PUBLIC mqb_core PRIVATE Boost::json SQLite3::SQLite3)
set_target_properties(mqb_state PROPERTIES EXPORT_NAME state)

mqb_add_test(state_test LABEL unit LIBS mqb::state SOURCES
    dead_letter_source_test.cpp
    letter_damage_test.cpp
    letter_fault_test.cpp
    letter_json_test.cpp
    phase_mark_files_test.cpp
    sqlite_dead_letters_test.cpp
    state_directory_test.cpp
    state_test.cpp
    waiting_store_test.cpp)
