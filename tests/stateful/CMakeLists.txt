# stateful: stores, and the middlewares that keep something. NAME.yaml is run by `mqbridge test`, NAME_test.py runs whole hosts.
if(NOT TARGET mqbridge OR NOT TARGET plugin_sqlite OR NOT TARGET plugin_memory OR NOT TARGET plugin_shapes)
    return()
endif()
foreach(name IN ITEMS aggregate deduplication lookup weak_join)
    add_test(NAME routes.${name} COMMAND mqbridge test "${CMAKE_CURRENT_SOURCE_DIR}/${name}.yaml")
    set_tests_properties(routes.${name} PROPERTIES LABELS shapes TIMEOUT 300)
endforeach()

mqb_add_python_test(shapes.stateful_shapes stateful/stateful_shapes_test.py PLUGINS otel pack)

add_library(surroundings MODULE surroundings.c)
target_link_libraries(surroundings PRIVATE ${CMAKE_DL_LIBS})
set(MQB_PLUGIN_OUTPUT_DIR "${CMAKE_CURRENT_BINARY_DIR}")
mqb_add_plugin(mortal SOURCES mortal.cpp NO_INSTALL)
