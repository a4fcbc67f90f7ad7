# cli: the program mqbridge. mqb_host is all of it but main(), so that tests reach its parts.
function(mqb_embed_folder name folder)
    file(GLOB_RECURSE files CONFIGURE_DEPENDS "${folder}/*")
    add_custom_command(OUTPUT ${name}.cpp
        COMMAND "${CMAKE_COMMAND}" "-DNAME=${name}" "-DFOLDER=${folder}" "-DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp"
            -P "${CMAKE_CURRENT_SOURCE_DIR}/../tools/common/embed.cmake"
        DEPENDS ../tools/common/embed.cmake ${files}
        VERBATIM)
endfunction()
mqb_embed_folder(starter_files "${PROJECT_SOURCE_DIR}/sdk/template")
mqb_embed_folder(python_starter_files "${PROJECT_SOURCE_DIR}/sdk/template-python")
mqb_embed_folder(function_manual "${PROJECT_SOURCE_DIR}/docs/functions")

add_library(mqb_host STATIC
    ../server/admin/address.cpp
    ../server/admin/client.cpp
    ../server/admin/details.cpp
    ../server/admin/host_requests.cpp
    ../server/admin/letter_queries.cpp
    ../server/admin/letter_search.cpp
    ../server/admin/message_preview.cpp
    ../server/admin/route_history.cpp
    ../server/admin/route_links.cpp
    ../server/admin/server.cpp
    ../server/admin/stage_notes.cpp
    ../server/admin/step_metrics.cpp
    ../server/admin/tap_condition.cpp
    ../server/admin/tap_request.cpp
    ../tools/state/borrowed_files.cpp
    ../tools/state/endpoint_checkpoints.cpp
    ../tools/state/idle_route.cpp
    ../tools/state/route_access.cpp
    command_line.cpp
    operator_options.cpp
    shared_options.cpp
    check.cpp
    check_connect.cpp
    check_coordinator.cpp
    ../tools/common/check_report.cpp
    ../tools/state/checkpoint.cpp
    ../tools/completion/completion.cpp
    ../tools/copy/copy.cpp
    ../tools/copy/copy_files.cpp
    ../tools/copy/copy_meter.cpp
    ../tools/copy/copy_plan.cpp
    ../tools/copy/copy_schema.cpp
    ../tools/copy/copy_progress.cpp
    ../tools/describe/describe.cpp
    ../tools/dlq/dlq.cpp
    ../tools/dlq/dlq_edit.cpp
    ../tools/dlq/dlq_replay.cpp
    ../tools/dlq/dlq_selection.cpp
    ../tools/dlq/dlq_text.cpp
    ../tools/eval/eval.cpp
    ../server/plans/loaded_routes.cpp
    mistyped.cpp
    ../tools/new-plugin/new_plugin.cpp
    ../tools/authoring/new_route.cpp
    ../server/tracing/omitted_tracing.cpp
    ../tools/explain/outline.cpp
    ../tools/control/pause.cpp
    ../tools/describe/plugins.cpp
    ../tools/control/reload.cpp
    run.cpp
    ../server/supervisor/run_plan.cpp
    ../tools/test/run_tests.cpp
    ../tools/authoring/schema.cpp
    ../server/plans/state_option.cpp
    ../tools/common/state_place.cpp
    ../tools/control/status.cpp
    ../tools/control/snapshot.cpp
    ../tools/watch/tap.cpp
    ../tools/watch/top.cpp
    ../tools/completion/bash.cpp
    ../tools/common/command_tree.cpp
    ../tools/completion/fish.cpp
    ../tools/completion/man_page.cpp
    ../tools/completion/markdown.cpp
    ../tools/completion/zsh.cpp
    ../server/admin/credential_mask.cpp
    ../server/plans/env_files.cpp
    ../server/fleet/balancer.cpp
    ../tools/control/deployment.cpp
    ../server/fleet/member.cpp
    ../server/fleet/registry.cpp
    ../server/fleet/shares.cpp
    ../server/isolation/child_main.cpp
    ../server/isolation/child_process.cpp
    ../server/isolation/crash_history.cpp
    ../server/isolation/isolated_run.cpp
    ../server/isolation/quarantine.cpp
    ../server/isolation/wire.cpp
    ../server/logs/journal.cpp
    ../server/logs/line_logger.cpp
    ../server/logs/patient_write.cpp
    ../tools/explain/drawing.cpp
    ../tools/explain/explanation.cpp
    ../server/routes/station.cpp
    ../tools/explain/svg.cpp
    ../tools/peek/command.cpp
    ../tools/peek/printer.cpp
    ../tools/peek/rules.cpp
    ../tools/peek/unsettled_input.cpp
    ../tools/describe/component_list.cpp
    ../tools/describe/component_page.cpp
    ../tools/describe/examples.cpp
    ../tools/describe/function_page.cpp
    ../tools/describe/option_rows.cpp
    ../server/supervisor/descriptor_limit.cpp
    ../server/plans/file_record.cpp
    ../server/routes/file_uploader.cpp
    ../server/state/host_state.cpp
    ../server/admin/letter_retention.cpp
    ../server/state/letter_space.cpp
    ../server/plans/local_files.cpp
    ../server/plans/memory_budget.cpp
    ../server/state/position_guard.cpp
    ../server/state/position_record.cpp
    ../server/reloads/reloader.cpp
    ../server/routes/replay.cpp
    ../server/routes/report.cpp
    ../server/routes/route_changes.cpp
    ../server/reloads/route_exchange.cpp
    ../server/plans/route_files.cpp
    ../server/reloads/route_recovery.cpp
    ../server/plans/separate_files.cpp
    ../server/routes/shared_files.cpp
    ../server/state/state_record.cpp
    ../server/state/state_watch.cpp
    ../server/supervisor/supervisor.cpp
    ../server/supervisor/supervisor_requests.cpp
    ../server/routes/table_status.cpp
    ../server/routes/tap_point.cpp
    ../server/admin/admin_listener.cpp
    ../server/services/lease.cpp
    ../server/services/load_services.cpp
    ../server/services/plugin_state_server.cpp
    ../server/services/state_flags.cpp
    ../server/admin/status_line.cpp
    ../server/services/systemd.cpp
    ../tools/state/backup.cpp
    ../tools/state/backup_file.cpp
    ../tools/state/command.cpp
    ../tools/state/entry_table.cpp
    ../tools/state/list.cpp
    ../tools/state/move.cpp
    ../tools/state/parked_files.cpp
    ../tools/state/rename_check.cpp
    ../tools/state/workspace.cpp
    ../tools/common/terminal.cpp
    ../tools/test/clock_inputs.cpp
    ../tools/test/differences.cpp
    ../tools/test/mocks.cpp
    ../tools/test/test_case.cpp
    ../tools/test/trial.cpp
    ../tools/test/written_message.cpp
    tool_options.cpp
    ../tools/try/case_printer.cpp
    ../tools/try/case_saver.cpp
    ../tools/try/command.cpp
    ../tools/try/field_notes.cpp
    ../tools/try/message_changes.cpp
    ../tools/try/message_forms.cpp
    ../tools/try/report_printer.cpp
    ../tools/try/sample_case.cpp
    ../tools/try/sample_file.cpp
    ../tools/try/sample_parser.cpp
    ../tools/try/step_recorder.cpp
    ../tools/try/template_notes.cpp
    ../server/tracing/message_tracker.cpp
    ../server/tracing/route_map.cpp
    ../server/tracing/route_tracing.cpp
    ../server/tracing/source_positions.cpp
    ../server/tracing/span_attributes.cpp
    ../tools/watch/trace_command.cpp
    ../server/tracing/trace_report.cpp
    ../server/tracing/trail.cpp
    ../server/tracing/trail_index.cpp
    ../tools/copy/uri_branches.cpp
    ../tools/copy/uri_reader.cpp
    ../tools/verify/commands.cpp
    ../tools/verify/listing.cpp
    ../tools/verify/mirror_host.cpp
    ../tools/verify/mirror_plan.cpp
    ../tools/verify/repeatable_steps.cpp
    ../tools/verify/route_waits.cpp
    ../tools/verify/side_instance.cpp
    ../tools/verify/verification.cpp
    "${CMAKE_CURRENT_BINARY_DIR}/function_manual.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/python_starter_files.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/starter_files.cpp")
target_compile_features(mqb_host PUBLIC cxx_std_20)
target_compile_definitions(mqb_host PRIVATE MQB_VERSION="${PROJECT_VERSION}")
target_link_libraries(mqb_host PUBLIC mqb_running mqb_config mqb_loading mqb_state mqb_core PRIVATE CLI11::CLI11 fmt::fmt simdjson::simdjson Boost::json)
if(NOT MQB_QUICK_START)
    add_subdirectory(../tools/upgrade upgrade)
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

mqb_add_test(host_copy_test LABEL unit LIBS mqb_host SOURCES ../tools/copy/copy_progress_test.cpp ../tools/copy/uri_reader_test.cpp ../config/uri_text_test.cpp)
mqb_add_test(host_admin_test LABEL unit LIBS mqb_host SOURCES ../server/admin/server_test.cpp ../state/state_test.cpp)
mqb_add_test(host_dlq_test LABEL unit LIBS mqb_host SOURCES ../tools/dlq/dlq_test.cpp ../state/state_test.cpp)
mqb_add_test(host_fleet_test LABEL unit LIBS mqb_host SOURCES ../server/fleet/shares_test.cpp)
mqb_add_test(host_logs_test LABEL unit LIBS mqb_host SOURCES ../server/logs/line_logger_test.cpp ../runtime/scrubber_test.cpp)
mqb_add_test(host_routes_test LABEL unit LIBS mqb_host SOURCES ../server/routes/replay_test.cpp ../server/routes/report_test.cpp ../server/supervisor/supervisor_test.cpp ../runtime/thread_pool_test.cpp
    ../runtime/process_limits_test.cpp)
