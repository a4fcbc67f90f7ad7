# encryption: payloads sealed on outputs and opened on inputs.
add_library(encryption_parts OBJECT bound_metadata.cpp config.cpp consumer.cpp publisher.cpp)
target_link_libraries(encryption_parts PUBLIC mqb::payload mqb::codec)
set_target_properties(encryption_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(encryption SURFACE surface.json SOURCES plugin.cpp LIBS encryption_parts CONFORMANCE conformance.json)
if(COMMAND mqb_add_test)
    mqb_add_test(encryption_unit LABEL unit TIMEOUT 120 LIBS encryption_parts
        SOURCES bound_metadata_test.cpp config_test.cpp consumer_test.cpp publisher_test.cpp)
endif()
