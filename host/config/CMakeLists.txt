# config: reads, checks and plans route files. Knows core and the keys of the contract; its tests are those of the host.
add_library(mqb_config STATIC
    uri_text.cpp
    document.cpp
    dotenv.cpp
    endpoint_planner.cpp
    endpoint_shape.cpp
    environment.cpp
    exclusive.cpp
    finding.cpp
    guarantee.cpp
    json_reader.cpp
    json_schema.cpp
    near_match.cpp
    order_key.cpp
    overrides.cpp
    plan.cpp
    references.cpp
    route_file.cpp
    route_options.cpp
    route_set.cpp
    route_sources.cpp
    scalar.cpp
    schema.cpp
    secret_file.cpp
    settings.cpp
    store_shape.cpp
    test_schema.cpp
    tree_builder.cpp
    validation.cpp
    variables.cpp
    yaml_reader.cpp)
target_compile_features(mqb_config PUBLIC cxx_std_20)
target_link_libraries(mqb_config PUBLIC mqb_core PRIVATE mqb_plugin_api mqb::yaml simdjson::simdjson Boost::json)
