# command: an input, an output and a step that run a child process.
find_path(msgpack_include msgpack/pack.hpp
    PATHS "$ENV{XDG_CACHE_HOME}/mqbridge/unpacked/usr/include" "$ENV{HOME}/.cache/mqbridge/unpacked/usr/include")
mqb_plugin_needs(command msgpack_include "the C++ headers of msgpack-c (Debian: libmsgpack-cxx-dev; on Debian 12 run ./dev setup command)")
mqb_add_room(sdk/lib/stateful)
mqb_add_room(sdk/lib/timing)

add_library(command_parts OBJECT
    config.cpp errand.cpp frames.cpp input.cpp lines.cpp output.cpp output_step.cpp process.cpp process_log.cpp protocol_child.cpp
    scheduled_source.cpp step.cpp supervisor.cpp ../../sdk/lib/formats/line_splitter.cpp ../../sdk/lib/formats/text_decoder.cpp
    ../../sdk/lib/formats/text_encoding.cpp ../../sdk/lib/formats/intake/block.cpp ../../sdk/lib/formats/intake/decoded_text.cpp)
target_link_libraries(command_parts PUBLIC mqb::sdk mqb::payload mqb::stateful mqb::support mqb::timing)
target_include_directories(command_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_include_directories(command_parts SYSTEM PUBLIC "${msgpack_include}")
target_compile_definitions(command_parts PUBLIC MSGPACK_NO_BOOST)
set_target_properties(command_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(command SURFACE surface.json SOURCES plugin.cpp LIBS command_parts CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(child_frames LIBS command_parts)
endif()
