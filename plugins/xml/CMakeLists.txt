# xml: a middleware and a file format that convert between XML and JSON, with pugixml.
find_package(pugixml QUIET)
mqb_plugin_needs(xml pugixml_FOUND "pugixml (Debian: libpugixml-dev)")
mqb_add_room(sdk/lib/code_page)
mqb_add_room(sdk/lib/conversion)
mqb_add_room(sdk/lib/xml)

add_library(xml_parts STATIC converters.cpp element_decoder.cpp encoding.cpp mapping_config.cpp parser.cpp prefixes.cpp
    records/format.cpp records/reader.cpp records/scanner.cpp records/text_source.cpp records/writer.cpp)
target_link_libraries(xml_parts PUBLIC mqb::conversion mqb::xml)
set_target_properties(xml_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(xml SURFACE surface.json SOURCES plugin.cpp LIBS xml_parts CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(xml RUNS 30000 LIBS xml_parts)
endif()
