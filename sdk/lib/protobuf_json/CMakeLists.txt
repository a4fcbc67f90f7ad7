# protobuf_json: Protobuf's JSON mapping for types that are known only at run time, for plugins to link privately.
include(find_protobuf.cmake)
add_library(mqb_protobuf_json STATIC canonical_check.cpp decoded_types.cpp descriptors.cpp encoder.cpp json_outline.cpp lenient_syntax.cpp
    library.cpp message_json.cpp payload_adapter.cpp printer.cpp scalar_json.cpp scalars.cpp)
add_library(mqb::protobuf_json ALIAS mqb_protobuf_json)
target_include_directories(mqb_protobuf_json PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_protobuf_json PUBLIC mqb::sdk mqb::types ${mqb_protobuf_library})
set_target_properties(mqb_protobuf_json PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(protobuf_json_test LABEL "unit;plugin.grpc" SOURCES canonical_check_test.cpp message_json_test.cpp LIBS mqb::protobuf_json)
    if(TARGET protobuf_json_test)
        add_dependencies(tests_grpc protobuf_json_test)
    endif()
endif()
