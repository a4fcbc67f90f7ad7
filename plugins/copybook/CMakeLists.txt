# copybook: a middleware that converts between JSON and the records that a COBOL copybook describes.
mqb_add_room(sdk/lib/code_page)
mqb_add_room(sdk/lib/conversion)

add_library(copybook_parts OBJECT
    decimal.cpp decoder.cpp edited_number.cpp encoder.cpp field_codec.cpp floating_point.cpp layout.cpp lexer.cpp parser.cpp picture.cpp
    record_types.cpp text_codec.cpp variant_selector.cpp)
target_link_libraries(copybook_parts PUBLIC mqb::code_page mqb::conversion)
set_target_properties(copybook_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(copybook SURFACE surface.json SOURCES config.cpp plugin.cpp LIBS copybook_parts CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(copybook RUNS 10000 LIBS copybook_parts)
endif()
