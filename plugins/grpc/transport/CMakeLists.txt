# gRPC's framing, statuses and connections on nghttp2.
find_package(ZLIB REQUIRED)
add_library(grpc_transport STATIC client.cpp connection.cpp framing.cpp server.cpp status.cpp stream_call.cpp)
target_include_directories(grpc_transport PUBLIC ..)
target_link_libraries(grpc_transport PUBLIC mqb::net PRIVATE PkgConfig::grpc_nghttp2 ZLIB::ZLIB)
set_target_properties(grpc_transport PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
