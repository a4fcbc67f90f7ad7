# msgpack: a middleware that converts between MessagePack and JSON, with msgpack-c.
find_path(msgpack_include msgpack/pack.hpp
    PATHS "$ENV{XDG_CACHE_HOME}/mqbridge/unpacked/usr/include" "$ENV{HOME}/.cache/mqbridge/unpacked/usr/include")
mqb_plugin_needs(msgpack msgpack_include "the C++ headers of msgpack-c (Debian: libmsgpack-cxx-dev; on Debian 12 run ./dev setup msgpack)")
mqb_add_room(sdk/lib/conversion)

add_library(msgpack_parts STATIC decoded_types.cpp decoder.cpp encoder.cpp)
target_link_libraries(msgpack_parts PUBLIC mqb::conversion)
target_include_directories(msgpack_parts SYSTEM PRIVATE "${msgpack_include}")
target_compile_definitions(msgpack_parts PRIVATE MSGPACK_NO_BOOST)
set_target_properties(msgpack_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(msgpack SURFACE surface.json SOURCES plugin.cpp LIBS msgpack_parts CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(msgpack LIBS msgpack_parts)
endif()
