# end-to-end: the real program on real files. Each script is one test of the label e2e; MQB_LONG=1 makes them long.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
string(FIND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${CMAKE_BUILD_TYPE}} ${CMAKE_CXX_FLAGS_DEBUG}" "-fsanitize" sanitized)
foreach(name IN ITEMS
        admin_requests
        bridge
        broken_plugins
        buffer
        command_line
        command_line_check
        command_line_manual
        compression
        cookie_jar
        config_docs
        config_files
        config_golden
        copy
        csv_to_json
        dead_letters_broken
        dead_letters_replay
        dead_letters_store
        dir_spool
        encryption
        eval
        fanout
        file_cases
        file_compression
        file_csv_output
        file_disk_full
        file_input
        file_parts
        file_places
        file_rolling
        file_templates
        filter_transform
        first_use_abi
        first_use_cli
        first_use_config
        first_use_dlq
        first_use_files
        first_use_manual
        first_use_middleware
        first_use_sdk
        first_use_plugins
        handler
        ipc
        ipc_flow
        ipc_peer
        nested_endpoint
        new_plugin
        order_by
        otel
        pace
        pack
        random_panic
        reader
        request
        reshaping
        route_tools
        route_warnings
        schema
        sequence
        shape_faults
        shape_routes
        shape_scripted
        shutdown
        signals
        stage_backlog
        state_directory
        state_docs
        stream_buffer
        switch
        templates
        timeout
        zoo
    )
    add_test(NAME e2e.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py")
    set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT 600 ENVIRONMENT
        "MQB_BINARY=$<TARGET_FILE:mqbridge>;MQB_TEST_PLUGINS=${MQB_PLUGIN_OUTPUT_DIR};MQB_TEST_ZOO=${PROJECT_BINARY_DIR}/tests/zoo;MQB_TEST_BUILD=${PROJECT_BINARY_DIR};MQB_SHAPE_BROKER=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/mqb_shape_broker;MQB_TEST_GOLDEN=${PROJECT_SOURCE_DIR}/tests/golden;MQB_TEST_DOCS=${PROJECT_SOURCE_DIR}/docs;PYTHONDONTWRITEBYTECODE=1")
    if(NOT sanitized EQUAL -1)
        set_property(TEST e2e.${name} APPEND PROPERTY ENVIRONMENT MQB_SANITIZED=1)
    endif()
endforeach()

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
