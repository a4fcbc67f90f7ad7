# cli: the program mqbridge. mqb_host is all of it but main(), so that tests reach its parts.
function(mqb_embed_folder name folder)
    file(GLOB_RECURSE files CONFIGURE_DEPENDS "${folder}/*")
    add_custom_command(OUTPUT ${name}.cpp
        COMMAND "${CMAKE_COMMAND}" "-DNAME=${name}" "-DFOLDER=${folder}" "-DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp"
            -P "${CMAKE_CURRENT_SOURCE_DIR}/templates/embed.cmake"
        DEPENDS templates/embed.cmake ${files}
        VERBATIM)
endfunction()
mqb_embed_folder(starter_files "${PROJECT_SOURCE_DIR}/sdk/template")
mqb_embed_folder(python_starter_files "${PROJECT_SOURCE_DIR}/sdk/template-python")
mqb_embed_folder(function_manual "${PROJECT_SOURCE_DIR}/docs/functions")

add_library(mqb_host STATIC
    admin/address.cpp
    admin/client.cpp
    admin/details.cpp
    admin/host_requests.cpp
    admin/letter_queries.cpp
    admin/letter_search.cpp
    admin/message_preview.cpp
    admin/route_history.cpp
    admin/route_links.cpp
    admin/server.cpp
    admin/stage_notes.cpp
    admin/step_metrics.cpp
    admin/tap_condition.cpp
    admin/tap_request.cpp
    checkpoints/borrowed_files.cpp
    checkpoints/endpoint_checkpoints.cpp
    checkpoints/idle_route.cpp
    checkpoints/route_access.cpp
    command_line.cpp
    command_line_state.cpp
    command_words.cpp
    commands/check.cpp
    commands/check_connect.cpp
    commands/check_coordinator.cpp
    commands/check_report.cpp
    commands/checkpoint.cpp
    commands/completion.cpp
    commands/copy.cpp
    commands/copy_files.cpp
    commands/copy_meter.cpp
    commands/copy_plan.cpp
    commands/copy_schema.cpp
    commands/copy_progress.cpp
    commands/describe.cpp
    commands/dlq.cpp
    commands/dlq_edit.cpp
    commands/dlq_replay.cpp
    commands/dlq_selection.cpp
    commands/dlq_text.cpp
    commands/eval.cpp
    commands/loaded_routes.cpp
    commands/mistyped.cpp
    commands/new_plugin.cpp
    commands/new_route.cpp
    commands/omitted_commands.cpp
    commands/outline.cpp
    commands/pause.cpp
    commands/plugins.cpp
    commands/reload.cpp
    commands/run.cpp
    commands/run_plan.cpp
    commands/run_tests.cpp
    commands/schema.cpp
    commands/state_option.cpp
    commands/state_place.cpp
    commands/status.cpp
    commands/snapshot.cpp
    commands/tap.cpp
    commands/top.cpp
    completion/bash.cpp
    completion/command_tree.cpp
    completion/fish.cpp
    completion/man_page.cpp
    completion/markdown.cpp
    completion/zsh.cpp
    credential_mask.cpp
    env_files.cpp
    fleet/balancer.cpp
    fleet/commands.cpp
    fleet/member.cpp
    fleet/registry.cpp
    fleet/shares.cpp
    isolation/child_main.cpp
    isolation/child_process.cpp
    isolation/crash_history.cpp
    isolation/isolated_run.cpp
    isolation/quarantine.cpp
    isolation/wire.cpp
    logs/journal.cpp
    logs/line_logger.cpp
    logs/patient_write.cpp
    outline/drawing.cpp
    outline/explanation.cpp
    outline/station.cpp
    outline/svg.cpp
    peek/command.cpp
    peek/printer.cpp
    peek/rules.cpp
    peek/unsettled_input.cpp
    reference/component_list.cpp
    reference/component_page.cpp
    reference/examples.cpp
    reference/function_page.cpp
    reference/option_rows.cpp
    routes/descriptor_limit.cpp
    routes/file_record.cpp
    routes/file_uploader.cpp
    routes/host_state.cpp
    routes/letter_retention.cpp
    routes/letter_space.cpp
    routes/local_files.cpp
    routes/memory_budget.cpp
    routes/position_guard.cpp
    routes/position_record.cpp
    routes/reloader.cpp
    routes/replay.cpp
    routes/report.cpp
    routes/route_changes.cpp
    routes/route_exchange.cpp
    routes/route_files.cpp
    routes/route_recovery.cpp
    routes/separate_files.cpp
    routes/shared_files.cpp
    routes/state_record.cpp
    routes/state_watch.cpp
    routes/supervisor.cpp
    routes/supervisor_requests.cpp
    routes/table_status.cpp
    routes/tap_point.cpp
    services/admin_listener.cpp
    services/lease.cpp
    services/load_services.cpp
    services/plugin_state_server.cpp
    services/state_flags.cpp
    services/status_line.cpp
    services/systemd.cpp
    state/backup.cpp
    state/backup_file.cpp
    state/command.cpp
    state/entry_table.cpp
    state/list.cpp
    state/move.cpp
    state/parked_files.cpp
    state/rename_check.cpp
    state/workspace.cpp
    terminal.cpp
    testing/clock_inputs.cpp
    testing/differences.cpp
    testing/mocks.cpp
    testing/test_case.cpp
    testing/trial.cpp
    testing/written_message.cpp
    tool_words.cpp
    try/case_printer.cpp
    try/case_saver.cpp
    try/command.cpp
    try/field_notes.cpp
    try/message_changes.cpp
    try/message_forms.cpp
    try/report_printer.cpp
    try/sample_case.cpp
    try/sample_file.cpp
    try/sample_parser.cpp
    try/step_recorder.cpp
    try/template_notes.cpp
    trace/message_tracker.cpp
    trace/route_map.cpp
    trace/route_tracing.cpp
    trace/source_positions.cpp
    trace/span_attributes.cpp
    trace/trace_command.cpp
    trace/trace_report.cpp
    trace/trail.cpp
    trace/trail_index.cpp
    uri/uri_branches.cpp
    uri/uri_reader.cpp
    verify/commands.cpp
    verify/listing.cpp
    verify/mirror_host.cpp
    verify/mirror_plan.cpp
    verify/repeatable_steps.cpp
    verify/route_waits.cpp
    verify/side_instance.cpp
    verify/verification.cpp
    "${CMAKE_CURRENT_BINARY_DIR}/function_manual.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/python_starter_files.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/starter_files.cpp")
target_compile_features(mqb_host PUBLIC cxx_std_20)
target_compile_definitions(mqb_host PRIVATE MQB_VERSION="${PROJECT_VERSION}")
target_link_libraries(mqb_host PUBLIC mqb_running mqb_config mqb_loading mqb_state mqb_core PRIVATE CLI11::CLI11 fmt::fmt simdjson::simdjson Boost::json)
if(NOT MQB_QUICK_START)
    add_subdirectory(upgrade)
    target_link_libraries(mqb_host PRIVATE mqb_upgrade)
endif()

add_executable(mqbridge main.cpp)
target_link_libraries(mqbridge PRIVATE mqb_host mqb::allocator)
if(MQB_MIMALLOC)
    target_sources(mqbridge PRIVATE allocation.cpp)
    target_link_libraries(mqbridge PRIVATE mimalloc)
    set_source_files_properties(allocation.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
if(TARGET mqbridge-conformance)
    add_dependencies(mqbridge mqbridge-conformance)
endif()

# Man pages and completion scripts: the program writes them from its own options.
if(NOT CMAKE_CROSSCOMPILING AND NOT MQB_QUICK_START)
    set(manual "${PROJECT_BINARY_DIR}/manual")
    add_custom_command(OUTPUT "${manual}/made"
        COMMAND "${CMAKE_COMMAND}" -E rm -rf "${manual}"
        COMMAND mqbridge manual files --output "${manual}"
        COMMAND "${CMAKE_COMMAND}" -E touch "${manual}/made"
        DEPENDS mqbridge
        VERBATIM)
    add_custom_target(manual ALL DEPENDS "${manual}/made")
    install(DIRECTORY "${manual}/man/" DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" OPTIONAL)
    install(FILES "${manual}/completion/mqbridge" DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" OPTIONAL)
    install(FILES "${manual}/completion/_mqbridge" DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/site-functions" OPTIONAL)
    install(FILES "${manual}/completion/mqbridge.fish" DESTINATION "${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d" OPTIONAL)
endif()

mqb_add_test(host_copy_test LABEL unit LIBS mqb_host SOURCES commands/copy_progress_test.cpp uri/uri_reader_test.cpp ../config/uri_text_test.cpp)
mqb_add_test(host_admin_test LABEL unit LIBS mqb_host SOURCES admin/server_test.cpp ../state/state_test.cpp)
mqb_add_test(host_dlq_test LABEL unit LIBS mqb_host SOURCES commands/dlq_test.cpp ../state/state_test.cpp)
mqb_add_test(host_fleet_test LABEL unit LIBS mqb_host SOURCES fleet/shares_test.cpp)
mqb_add_test(host_logs_test LABEL unit LIBS mqb_host SOURCES logs/line_logger_test.cpp ../runtime/scrubber_test.cpp)
mqb_add_test(host_routes_test LABEL unit LIBS mqb_host SOURCES routes/replay_test.cpp routes/report_test.cpp routes/supervisor_test.cpp ../runtime/thread_pool_test.cpp
    ../runtime/process_limits_test.cpp)
