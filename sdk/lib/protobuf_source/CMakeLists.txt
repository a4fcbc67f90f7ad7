# protobuf_source: reads .proto files. It is apart from protobuf_json because the parser's header comes with protoc's library.
add_library(mqb_protobuf_source STATIC editions.cpp known_files.cpp source.cpp)
add_library(mqb::protobuf_source ALIAS mqb_protobuf_source)
target_link_libraries(mqb_protobuf_source PUBLIC mqb::protobuf_json)
set_target_properties(mqb_protobuf_source PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
