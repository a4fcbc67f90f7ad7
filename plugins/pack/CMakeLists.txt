# pack: several messages as one on outputs (pack), and apart again on inputs (unpack).
add_library(pack_parts OBJECT consumer.cpp publisher.cpp reader.cpp record.cpp)
target_link_libraries(pack_parts PUBLIC mqb::payload)
target_include_directories(pack_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
set_target_properties(pack_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(pack SURFACE surface.json SOURCES plugin.cpp LIBS pack_parts CONFORMANCE conformance.json)
if(COMMAND mqb_add_test)
    mqb_add_test(pack_unit LABEL unit TIMEOUT 120 LIBS pack_parts
        SOURCES config_test.cpp consumer_test.cpp publisher_test.cpp reader_test.cpp)
endif()

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(unpack LIBS pack_parts)
endif()
