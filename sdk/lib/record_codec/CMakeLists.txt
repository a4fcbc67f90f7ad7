# record_codec: the interface of codecs between JSON and records with a schema, and the Avro codec, for plugins to link privately.
add_library(avro_parts STATIC avro/codecs.cpp avro/decoder.cpp avro/encoder.cpp avro/from_connect.cpp avro/logical_types.cpp avro/schema.cpp
    avro/to_connect.cpp avro/to_types.cpp avro/derived/column.cpp avro/derived/row_encoder.cpp avro/derived/schema_printer.cpp
    json_tree.cpp type_hints.cpp)
target_include_directories(avro_parts PUBLIC .)
target_link_libraries(avro_parts PUBLIC mqb::sdk mqb::json mqb::types)
set_target_properties(avro_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
