# types: the logical types of payloads, for plugins and the built-in steps to link privately.
# Core contains the model, and the package mqbridge exports it, so it needs only headers.
add_library(mqb_type_model STATIC notation.cpp type.cpp)
target_include_directories(mqb_type_model PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/..>")
target_compile_features(mqb_type_model PUBLIC cxx_std_23)
target_link_libraries(mqb_type_model PUBLIC mqb::base PRIVATE mqb::sdk)

add_library(mqb_types STATIC connect_schema.cpp connect_types.cpp json_nulls.cpp nested_values.cpp plain_values.cpp schema_file.cpp)
add_library(mqb::types ALIAS mqb_types)
target_link_libraries(mqb_types PUBLIC mqb_type_model PRIVATE mqb::sdk mqb::json)
set_target_properties(mqb_type_model mqb_types PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(types_library SINGLE_THREADED LABEL unit SOURCES types_test.cpp LIBS mqb_types)
endif()
