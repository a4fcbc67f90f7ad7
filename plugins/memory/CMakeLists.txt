# memory: channels between routes of one process, and sockets between processes.
# Debian 12's package of these headers conflicts with Boost 1.81, so ./dev unpacks it into the user's cache instead of installing it.
find_path(msgpack_include msgpack/pack.hpp
    PATHS "$ENV{XDG_CACHE_HOME}/mqbridge/unpacked/usr/include" "$ENV{HOME}/.cache/mqbridge/unpacked/usr/include")
mqb_plugin_needs(memory msgpack_include "the C++ headers of msgpack-c (Debian: libmsgpack-cxx-dev; on Debian 12 run ./dev setup memory)")

add_library(memory_parts OBJECT
    address.cpp config.cpp consumer.cpp publisher.cpp
    channel/admission.cpp channel/broadcast.cpp channel/channel.cpp channel/channel_reading.cpp channel/channel_sink.cpp channel/channel_source.cpp channel/delivery.cpp channel/parcel.cpp channel/route_link.cpp channel/ticket.cpp
    ipc/connection.cpp ipc/frame_reader.cpp ipc/frame_writer.cpp ipc/ipc_sink.cpp ipc/ipc_source.cpp ipc/listener.cpp
    ipc/outbox.cpp ipc/outgoing.cpp ipc/socket_place.cpp
    store/store.cpp stream/config.cpp stream/stream.cpp stream/stream_sink.cpp stream/stream_source.cpp)
target_link_libraries(memory_parts PUBLIC mqb::sdk)
target_include_directories(memory_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_include_directories(memory_parts SYSTEM PUBLIC "${msgpack_include}")
target_compile_definitions(memory_parts PUBLIC MSGPACK_NO_BOOST)
set_target_properties(memory_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(memory SURFACE surface.json SOURCES plugin.cpp LIBS memory_parts CONFORMANCE conformance.json)
if(COMMAND mqb_add_test)
    mqb_add_test(memory_unit LABEL unit LIBS memory_parts SOURCES config_test.cpp channel/broadcast_test.cpp channel/channel_test.cpp channel/request_test.cpp ipc/frame_reader_test.cpp ipc/outbox_test.cpp ipc/socket_place_test.cpp stream/stream_test.cpp)
endif()

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(frames LIBS memory_parts)
endif()
