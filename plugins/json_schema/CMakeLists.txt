# json_schema: a middleware that validates payloads against a JSON Schema, with Valijson. Both libraries are header-only.
find_package(valijson CONFIG QUIET)
find_package(nlohmann_json CONFIG QUIET)
mqb_plugin_needs(json_schema valijson_FOUND "Valijson 1.0 or later (Debian: libvalijson-dev)")
mqb_plugin_needs(json_schema nlohmann_json_FOUND "nlohmann/json (Debian: nlohmann-json3-dev)")
mqb_add_room(sdk/lib/json_schema)

mqb_add_plugin(json_schema SOURCES config.cpp plugin.cpp LIBS json_schema_parts mqb::payload CONFORMANCE conformance.json)
