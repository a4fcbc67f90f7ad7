# end-to-end: the real program on real files. Each script is one test of the label e2e; MQB_LONG=1 makes them long.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file)
    return()
endif()
# NAME, or NAME:PLUGIN,… for a test of these plugins.
foreach(entry IN ITEMS
        admin_requests
        bridge
        broken_plugins
        buffer
        builtin_defaults:json_schema
        ci_checks:http,mqtt,nats,sqlx
        command_forms:all
        command_line
        command_line_check
        command_line_manual:all
        config_docs:all
        config_files
        config_golden:all
        config_mistakes:all
        cookie_jar
        copy:all
        dead_letters_branches
        dead_letters_broken
        dead_letters_commands
        dead_letters_replay
        dead_letters_store
        describe:redis_streams
        dialect:all
        error_fixes:http,mqtt,nats
        eval
        expression_places
        fanout
        field_diagnostics
        filter_absent_fields
        filter_transform
        getting_started
        handler
        log_payloads
        long_backoff:nats
        named_mistakes
        nested_endpoint
        new_plugin
        order_by
        pace
        position_guard
        random_panic
        reader
        request
        retired_names:all
        route_tools:all
        route_variables
        route_warnings:all
        schema:all
        security_page:all
        seeded_mistakes:mqtt,nats,memory,sqlite
        sequence
        shape_faults
        shape_routes
        shape_scripted
        shutdown
        signals
        stage_backlog
        state_directory
        state_docs:all
        step_exceptions
        steps:all
        string_values:split
        switch
        templates
        timeout
        transfer_paths:all
        transfer_uris
        try
        try_plugins:split,otel,schema_registry,memory
        whole_message
        zoo
    )
    string(REGEX REPLACE "[:,]" ";" plugins ${entry})
    list(POP_FRONT plugins name)
    if(plugins STREQUAL "all")
        set(plugins ${MQB_EVERY_PLUGIN})
    endif()
    mqb_add_python_test(e2e.${name} end-to-end/${name}_test.py PLUGINS ${plugins})
endforeach()

mqb_add_python_test(e2e.repeated_routes end-to-end/repeated_routes_test.py)
mqb_add_python_test(e2e.transfer end-to-end/transfer_test.py Files)
mqb_add_python_test(e2e.stale_values end-to-end/stale_values_test.py PLUGINS clickhouse command http http_bulk mongodb mqtt nats object_store sqlx)
mqb_add_python_test(e2e.transfer_http end-to-end/transfer_test.py Http PLUGINS http)
mqb_add_python_test(e2e.peek brokers/peek_test.py Files PLUGINS memory sqlite)
mqb_add_python_test(e2e.surface_host end-to-end/surface_test.py PLUGINS ${MQB_EVERY_PLUGIN} ENVIRONMENT MQB_DESCRIBED=host)
foreach(plugin IN LISTS mqb_all_plugins)
    mqb_add_python_test(e2e.surface_${plugin} end-to-end/surface_test.py PLUGINS ${plugin} ENVIRONMENT MQB_DESCRIBED=${plugin})
endforeach()
mqb_add_python_test(e2e.step_types end-to-end/step_types_test.py Transform Steps PLUGINS memory)
mqb_add_python_test(e2e.step_types_plugins end-to-end/step_types_test.py Plugins PLUGINS cache compression dir_spool memory pack split window)
mqb_add_python_test(e2e.step_types_inference end-to-end/step_types_test.py Inference PLUGINS dir_spool parquet split)
mqb_add_python_test(e2e.drop_in end-to-end/drop_in_test.py PLUGINS command)
mqb_add_python_test(e2e.name_adapter end-to-end/name_adapter_test.py PLUGINS command memory)
mqb_add_python_test(e2e.limits end-to-end/limits_test.py PLUGINS compression)
mqb_add_python_test(e2e.ordered_sends end-to-end/ordered_sends_test.py Scripted)
mqb_add_python_test(e2e.ordered_sends_http end-to-end/ordered_sends_test.py Http PLUGINS http)
mqb_add_python_test(e2e.fanin end-to-end/fanin_test.py Fanin PLUGINS http)
mqb_add_python_test(e2e.fanin_brokers end-to-end/fanin_test.py Brokers PLUGINS nats redis_streams)
mqb_add_python_test(e2e.departed_caller end-to-end/departed_caller_test.py Memory PLUGINS memory)
mqb_add_python_test(e2e.departed_caller_http end-to-end/departed_caller_test.py Http PLUGINS http memory)
mqb_add_python_test(e2e.trace end-to-end/trace_test.py Outcomes Storage PLUGINS file)
mqb_add_python_test(e2e.cookbook end-to-end/cookbook_test.py PLUGINS cache copybook http kafka line_protocol memory split sqlite timer window xml)

add_test(NAME e2e.quick_start COMMAND "${PROJECT_SOURCE_DIR}/examples/quick-start/run.sh" $<TARGET_FILE:mqbridge>)
set_tests_properties(e2e.quick_start PROPERTIES LABELS e2e TIMEOUT 60 ENVIRONMENT "TMPDIR=${CMAKE_CURRENT_BINARY_DIR}" PASS_REGULAR_EXPRESSION
    "{\"id\":2,\"customer\":\"The ..Best.. Shop\",\"total\":5,\"note\":\"two.nlines\"}.*output +refused +1 .*longer than max_message_bytes")

if(TARGET plugin_dir_spool)
    add_test(NAME e2e.hand_over COMMAND "${PROJECT_SOURCE_DIR}/examples/hand-over/run.sh" $<TARGET_FILE:mqbridge>)
    set_tests_properties(e2e.hand_over PROPERTIES LABELS e2e TIMEOUT 300 ENVIRONMENT "TMPDIR=${CMAKE_CURRENT_BINARY_DIR}" PASS_REGULAR_EXPRESSION
        "killed both.*{\"id\":\"1\",\"customer\":\"Miller\"}\n.*{\"id\":\"400\",\"customer\":\"Customer 400\"}\n.*missing: 0")
endif()
add_test(NAME e2e.channels COMMAND "${PROJECT_SOURCE_DIR}/examples/channels/run.sh" $<TARGET_FILE:mqbridge>)
set_tests_properties(e2e.channels PROPERTIES LABELS e2e TIMEOUT 60 ENVIRONMENT "TMPDIR=${CMAKE_CURRENT_BINARY_DIR}"
    PASS_REGULAR_EXPRESSION "== the same lines everywhere")
mqb_add_python_test(e2e.step_keys end-to-end/step_keys_test.py BuiltIn PLUGINS memory)
mqb_add_python_test(e2e.step_keys_plugins end-to-end/step_keys_test.py Plugins PLUGINS json_schema pack split)
mqb_add_python_test(e2e.step_keys_lookup end-to-end/step_keys_test.py Lookup PLUGINS http)
foreach(plugin IN ITEMS avro compression copybook encryption json_schema msgpack protobuf xml)
    mqb_add_python_test(e2e.stateless_${plugin} end-to-end/stateless_steps_test.py StatelessSteps.test_${plugin} PLUGINS ${plugin})
endforeach()
mqb_add_python_test(e2e.stateless_transform end-to-end/stateless_steps_test.py StatelessSteps.test_transform PLUGINS file)
