# config: reads, checks and plans route files. Knows core and the keys of the contract.
add_library(mqb_config STATIC
    content_warnings.cpp
    cycles.cpp
    document.cpp
    dotenv.cpp
    endpoint_planner.cpp
    endpoint_shape.cpp
    env_file.cpp
    environment.cpp
    equivalents.cpp
    exactly_once.cpp
    exclusive.cpp
    field_effects.cpp
    field_warnings.cpp
    finding.cpp
    format_planner.cpp
    guarantee.cpp
    isolation.cpp
    json_reader.cpp
    json_schema.cpp
    near_match.cpp
    option_warnings.cpp
    order_key.cpp
    overrides.cpp
    plan.cpp
    references.cpp
    rotated_secrets.cpp
    route_file.cpp
    route_options.cpp
    route_set.cpp
    route_sources.cpp
    scalar.cpp
    schema.cpp
    schema_validator.cpp
    secret_file.cpp
    settings.cpp
    stamp_advice.cpp
    steps.cpp
    store_shape.cpp
    syntax_hints.cpp
    test_schema.cpp
    text_decoding.cpp
    tree_builder.cpp
    uri_text.cpp
    validation.cpp
    variables.cpp
    yaml_reader.cpp)
target_compile_features(mqb_config PUBLIC cxx_std_20)
target_link_libraries(mqb_config PUBLIC mqb_core PRIVATE mqb_plugin_api mqb::yaml simdjson::simdjson Boost::json)

mqb_add_test(host_config_test LABEL unit DEFINITIONS MQB_DOCS="${PROJECT_SOURCE_DIR}/docs" LIBS mqb_config mqb_plugin_api SOURCES
    document_test.cpp
    dotenv_test.cpp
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
    validation_test.cpp
    variables_test.cpp)
