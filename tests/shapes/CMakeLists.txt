# shapes: fake sources and sinks with the awkward shapes of real ones, and the engine tests that run on them.
add_library(mqb_shapes STATIC EXCLUDE_FROM_ALL
    closers.cpp
    decorators.cpp
    fake_endpoint.cpp
    graves.cpp
    queue_store.cpp
    rig.cpp
    sink.cpp
    source.cpp
    source_settling.cpp)
target_include_directories(mqb_shapes PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(mqb_shapes PUBLIC mqb::core doctest::doctest)

set(sources branches buffer close concurrency dead_letter disconnect failure fault flush limit pause storm middleware pacing plain revocation stop timeout)
list(TRANSFORM sources APPEND _test.cpp)
mqb_add_test(shapes BY_FILE LABEL shapes SOURCES ${sources} LIBS mqb_shapes TIMEOUT 200)
set_target_properties(shapes PROPERTIES OUTPUT_NAME shapes_test) # tests/shapes is a folder

# The same shapes as plugins; their queues and their journal are in a helper process, the broker.
add_executable(mqb_shape_broker broker/admin.cpp broker/calls.cpp broker/main.cpp broker/queue.cpp broker/sending.cpp broker/server.cpp)
mqb_add_plugin(shapes NO_INSTALL
    SOURCES plugin/client.cpp plugin/config.cpp plugin/consumer.cpp plugin/frames.cpp plugin/link.cpp plugin/plain_publisher.cpp
    plugin/plugin.cpp plugin/publisher.cpp plugin/socket.cpp plugin/unit_consumer.cpp)
if(TARGET mqbridge)
    foreach(name IN ITEMS message prefix gated replying batch lease)
        add_test(NAME conformance.shapes_${name} COMMAND mqb_shape_broker with $<TARGET_FILE:mqbridge> conformance
            $<TARGET_FILE:plugin_shapes> --config "${CMAKE_CURRENT_SOURCE_DIR}/conformance/${name}.json")
        set_tests_properties(conformance.shapes_${name} PROPERTIES LABELS conformance TIMEOUT 300)
    endforeach()
endif()
