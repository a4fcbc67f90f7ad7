# grpc: the Bridge service and calls to described services, on nghttp2.
find_package(PkgConfig QUIET)
pkg_check_modules(grpc_nghttp2 QUIET IMPORTED_TARGET libnghttp2)
mqb_plugin_needs(grpc grpc_nghttp2_FOUND "nghttp2 (Debian: libnghttp2-dev)")
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(grpc boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
include("${PROJECT_SOURCE_DIR}/sdk/lib/protobuf_json/find_protobuf.cmake")
mqb_plugin_needs(grpc mqb_protobuf_library "Protocol Buffers 3.21 or later (Debian: libprotobuf-dev)")
mqb_add_room(sdk/lib/conversion)
mqb_add_room(sdk/lib/net)
mqb_add_room(sdk/lib/protobuf_json)
if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()
add_subdirectory(transport)

mqb_add_plugin(grpc SURFACE surface.json LIBS grpc_transport mqb::conversion mqb::protobuf_json mqb::support
    SOURCES channel.cpp config.cpp plugin.cpp
    bridge/client_input.cpp bridge/client_output.cpp bridge/listener.cpp bridge/mapping.cpp bridge/publish_stream.cpp
    bridge/server_input.cpp bridge/server_output.cpp bridge/subscriber_set.cpp bridge/topic.cpp bridge/wire.cpp
    dynamic/method.cpp dynamic/method_input.cpp dynamic/method_output.cpp dynamic/method_probe.cpp
    dynamic/reflection.cpp dynamic/remote_method.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(grpc_frames RUNS 20000 LIBS grpc_transport)
    mqb_add_fuzz(grpc_bridge)
endif()
