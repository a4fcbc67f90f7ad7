# zeromq: the sockets of libzmq. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_zeromq LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(zeromq_client QUIET IMPORTED_TARGET libzmq)
mqb_plugin_needs(zeromq zeromq_client_FOUND "libzmq (Debian: libzmq3-dev)")
if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()

mqb_add_plugin(zeromq SURFACE surface.json LIBS mqb::support PkgConfig::zeromq_client
    SOURCES config.cpp connection.cpp consumer.cpp framing.cpp peer_sockets.cpp plugin.cpp publisher.cpp send_queue.cpp
        shared_frame.cpp socket.cpp)
