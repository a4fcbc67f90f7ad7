# json_schema: a middleware that validates payloads against a JSON Schema, with Valijson. Both libraries are header-only.
find_package(valijson CONFIG QUIET)
find_package(nlohmann_json CONFIG QUIET)
mqb_plugin_needs(json_schema valijson_FOUND "Valijson 1.0 or later (Debian: libvalijson-dev)")
mqb_plugin_needs(json_schema nlohmann_json_FOUND "nlohmann/json (Debian: nlohmann-json3-dev)")

add_library(json_schema_parts STATIC document.cpp keywords.cpp schema_compiler.cpp validator.cpp)
target_compile_features(json_schema_parts PUBLIC cxx_std_20)
target_link_libraries(json_schema_parts PUBLIC nlohmann_json::nlohmann_json PRIVATE mqb::re2 valijson)
set_target_properties(json_schema_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(json_schema SOURCES config.cpp plugin.cpp publisher.cpp LIBS json_schema_parts mqb::payload CONFORMANCE conformance.json)
