# websocket: a server and a client on Boost.Beast.
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(websocket boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
mqb_add_room(sdk/lib/net)
if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()

mqb_add_plugin(websocket SURFACE surface.json LIBS mqb::net mqb::support
    SOURCES channel.cpp config.cpp consumer.cpp hub.cpp plugin.cpp publisher.cpp)
