# protobuf: a middleware that converts between Protobuf and JSON with a local schema.
include("${PROJECT_SOURCE_DIR}/sdk/lib/protobuf_json/find_protobuf.cmake")
mqb_plugin_needs(protobuf mqb_protobuf_library "Protocol Buffers 3.21 or later (Debian: libprotobuf-dev)")
get_target_property(protobuf_includes ${mqb_protobuf_library} INTERFACE_INCLUDE_DIRECTORIES)
find_path(MQB_PROTO_PARSER google/protobuf/compiler/parser.h HINTS ${protobuf_includes})
mqb_plugin_needs(protobuf MQB_PROTO_PARSER "the header of the .proto parser (Debian: libprotoc-dev)")
mqb_add_room(sdk/lib/conversion)
mqb_add_room(sdk/lib/protobuf_json)
mqb_add_room(sdk/lib/protobuf_source)

mqb_add_plugin(protobuf SURFACE surface.json SOURCES converters.cpp plugin.cpp schema.cpp LIBS mqb::conversion mqb::protobuf_source)
