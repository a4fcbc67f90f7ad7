# compression: payloads compressed on outputs and decompressed on inputs.
add_library(compression_parts OBJECT consumer.cpp publisher.cpp unpacker.cpp)
target_link_libraries(compression_parts PUBLIC mqb::payload mqb::codec)
set_target_properties(compression_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(compression SOURCES plugin.cpp LIBS compression_parts CONFORMANCE conformance.json)
if(COMMAND mqb_add_test)
    mqb_add_test(compression_unit LABEL unit TIMEOUT 120 LIBS compression_parts
        SOURCES consumer_test.cpp publisher_test.cpp unpacker_test.cpp)
endif()
