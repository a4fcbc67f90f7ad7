# config: reads, checks and plans route files. Knows core and the keys of the contract.

# Defines `extern const std::string_view NAME` in mqb::config, with the text of the file.
function(mqb_embed_config_text name file)
    set(output "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
    add_custom_command(OUTPUT "${output}" DEPENDS "${file}" embed_text.cmake VERBATIM
        COMMAND "${CMAKE_COMMAND}" "-DNAME=${name}" "-DINPUT=${CMAKE_CURRENT_SOURCE_DIR}/${file}" "-DOUTPUT=${output}"
            -P "${CMAKE_CURRENT_SOURCE_DIR}/embed_text.cmake")
    target_sources(mqb_config PRIVATE "${output}")
endfunction()

add_library(mqb_config STATIC
    absent_values.cpp
    change_flow.cpp
    content_warnings.cpp
    cycles.cpp
    declared_ids.cpp
    distinct_findings.cpp
    document.cpp
    dotenv.cpp
    duration.cpp
    edition_key.cpp
    endpoint_planner.cpp
    endpoint_shape.cpp
    env_file.cpp
    environment.cpp
    equivalents.cpp
    exactly_once.cpp
    exclusive.cpp
    expression_file.cpp
    field_effects.cpp
    field_warnings.cpp
    finding.cpp
    foreign_syntax.cpp
    format_planner.cpp
    forwarding.cpp
    guarantee.cpp
    home_path.cpp
    default_order.cpp
    isolation.cpp
    json_reader.cpp
    json_schema.cpp
    load_checks.cpp
    metric_names.cpp
    mq_bridge/advice.cpp
    mq_bridge/expressions.cpp
    mq_bridge/marks.cpp
    mq_bridge/open_proxy.cpp
    mq_bridge/table.cpp
    mq_bridge/translator.cpp
    mq_bridge/uri.cpp
    near_match.cpp
    option_text.cpp
    option_warnings.cpp
    order_key.cpp
    other_writers.cpp
    overrides.cpp
    plan.cpp
    references.cpp
    repeated_routes.cpp
    repair/assignments.cpp
    repair/fix_text.cpp
    repair/key_edits.cpp
    repair/move_edits.cpp
    repair/place_schema.cpp
    repair/repair.cpp
    repair/text_edits.cpp
    repair/tree_edits.cpp
    repair/tree_paths.cpp
    repair/trials.cpp
    repair/value_edits.cpp
    replicas.cpp
    rotated_secrets.cpp
    route_file.cpp
    route_options.cpp
    route_set.cpp
    route_sources.cpp
    route_text.cpp
    row_table.cpp
    row_tokens.cpp
    scalar.cpp
    schema.cpp
    schema_validator.cpp
    secret_file.cpp
    send_window.cpp
    settings.cpp
    shared_copies.cpp
    shared_positions.cpp
    stamp_rules.cpp
    stamp_scopes.cpp
    state_placement.cpp
    step_keys.cpp
    step_lists.cpp
    steps.cpp
    store_shape.cpp
    surface/name_adapter.cpp
    surface/option_forms.cpp
    surface/option_tree.cpp
    surface/resolver.cpp
    surface/retired_names.cpp
    surface/rule_runner.cpp
    surface/shown_options.cpp
    surface/surface.cpp
    surface/vocabulary.cpp
    syntax_hints.cpp
    test_schema.cpp
    text_decoding.cpp
    text_expressions.cpp
    text_fields.cpp
    tracing.cpp
    tree_builder.cpp
    type_warnings.cpp
    uri_text.cpp
    url_password.cpp
    validation.cpp
    variables.cpp
    waiting_plan.cpp
    yaml_reader.cpp
    yaml_writer.cpp
    repair/structure_edits.cpp
    repair/token_edits.cpp)
mqb_embed_config_text(equivalents_json equivalents.json)
mqb_embed_config_text(mq_bridge_table_json mq_bridge/table.json)
mqb_embed_config_text(retired_names_json retired_names.json)
target_compile_features(mqb_config PUBLIC cxx_std_23)
target_link_libraries(mqb_config PUBLIC mqb_core PRIVATE mqb_plugin_api mqb::yaml simdjson::simdjson Boost::json)

mqb_add_test(host_config_test LABEL unit DEFINITIONS MQB_DOCS="${PROJECT_SOURCE_DIR}/docs" LIBS mqb_config mqb_plugin_api Boost::json SOURCES
    document_test.cpp
    dotenv_test.cpp
    edition_key_test.cpp
    exclusive_test.cpp
    guarantee_test.cpp
    json_schema_test.cpp
    key_table_test.cpp
    near_match_test.cpp
    nested_test.cpp
    order_key_test.cpp
    overrides_test.cpp
    plan_test.cpp
    references_test.cpp
    route_set_test.cpp
    scalar_test.cpp
    surface/name_adapter_test.cpp
    surface/option_forms_test.cpp
    surface/retired_names_test.cpp
    surface/rule_runner_test.cpp
    validation_test.cpp
    variables_test.cpp)
