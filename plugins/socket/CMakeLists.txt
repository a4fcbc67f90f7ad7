# socket: records over TCP, TLS, UDP and Unix sockets.
find_package(OpenSSL REQUIRED)
mqb_add_room(sdk/lib/formats)

mqb_add_plugin(socket SURFACE surface.json LIBS mqb::formats OpenSSL::SSL SOURCES
    config.cpp consumer.cpp datagram_source.cpp opening.cpp plugin.cpp publisher.cpp stream_source.cpp
    ../../sdk/lib/net/client_socket.cpp ../../sdk/lib/net/tls.cpp)
