# line_protocol: a middleware that converts between InfluxDB line protocol and JSON.
mqb_add_room(sdk/lib/conversion)

add_library(line_protocol_parts STATIC config.cpp decoder.cpp encoder.cpp line_reader.cpp line_writer.cpp timestamp.cpp)
target_link_libraries(line_protocol_parts PUBLIC mqb::conversion)
set_target_properties(line_protocol_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(line_protocol SURFACE surface.json SOURCES plugin.cpp LIBS line_protocol_parts CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(line_protocol RUNS 30000 LIBS line_protocol_parts)
endif()
