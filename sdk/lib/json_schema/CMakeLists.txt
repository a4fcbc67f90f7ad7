# json_schema: a JSON Schema validator on Valijson, for plugins to link privately.
find_package(valijson CONFIG REQUIRED)
find_package(nlohmann_json CONFIG REQUIRED)
add_library(json_schema_parts STATIC document.cpp keywords.cpp schema_compiler.cpp validator.cpp)
target_compile_features(json_schema_parts PUBLIC cxx_std_23)
target_include_directories(json_schema_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(json_schema_parts PUBLIC nlohmann_json::nlohmann_json PRIVATE mqb::base mqb::json mqb::re2 valijson)
set_target_properties(json_schema_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
