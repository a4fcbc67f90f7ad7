# brokers: tests against real servers. Each plugin registers its own in plugins/NAME/tests.cmake; those of several plugins are here.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file OR NOT TARGET plugin_scripted)
    return()
endif()

if(TARGET plugin_kafka AND CMAKE_CXX_FLAGS_DEBUG MATCHES "-fsanitize=thread")
    add_library(c11_threads MODULE c11_threads.c)
    target_compile_options(c11_threads PRIVATE -fno-sanitize=all)
    target_link_options(c11_threads PRIVATE -fno-sanitize=all)
endif()

# The plugin's route in examples/brokers.
function(mqb_add_broker_example plugin)
    add_test(NAME example.${plugin} COMMAND "${PROJECT_SOURCE_DIR}/examples/brokers/run.sh" ${plugin} $<TARGET_FILE:mqbridge>)
    set_tests_properties(example.${plugin} PROPERTIES LABELS "e2e;plugin.${plugin}" TIMEOUT 300 SKIP_REGULAR_EXPRESSION "mongod is missing")
endfunction()

foreach(plugin IN LISTS mqb_all_plugins)
    file(STRINGS "${PROJECT_SOURCE_DIR}/plugins/${plugin}/README.md" option_tables REGEX "^<!-- options: ")
    if(option_tables)
        mqb_add_python_test(docs.${plugin}_options ../site/option_tables.py check $<TARGET_FILE:mqbridge> "${PROJECT_SOURCE_DIR}/plugins/${plugin}"
            PLUGINS ${plugin})
    endif()
    file(GLOB registration CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/plugins/${plugin}/tests.cmake")
    if(registration)
        include("${registration}")
    endif()
endforeach()

set(brokers amqp kafka mqtt nats zeromq)
mqb_add_python_test(e2e.broker_access brokers/access_test.py PLUGINS ${brokers})
mqb_add_python_test(e2e.broker_start brokers/broker_start_test.py PLUGINS ${brokers} mongodb)
mqb_add_python_test(e2e.connections brokers/connections_test.py
    PLUGINS ${brokers} amqp1 aws clickhouse grpc http mongodb object_store redis_streams socket sqlx websocket)
mqb_add_python_test(e2e.links brokers/links_test.py
    PLUGINS dir_spool ibmmq kafka messageq mongodb nats object_store redis_streams zeromq)
mqb_add_python_test(e2e.broker_pairs brokers/pairs_test.py PLUGINS ${brokers} SHARED amqp kafka)
mqb_add_python_test(e2e.broker_origins brokers/origins_test.py PLUGINS amqp kafka mqtt nats redis_streams SHARED amqp kafka)
mqb_add_python_test(e2e.manual_pages brokers/manual_pages_test.py PLUGINS ${MQB_EVERY_PLUGIN})
mqb_add_python_test(docs.examples ../site/examples.py check $<TARGET_FILE:mqbridge> PLUGINS ${MQB_EVERY_PLUGIN})
mqb_add_python_test(e2e.manual_advice brokers/manual_pages_test.py advice PLUGINS ${MQB_EVERY_PLUGIN} CONFIGURATIONS long)
mqb_add_python_test(docs.advice ../site/advice.py check $<TARGET_FILE:mqbridge> PLUGINS ${MQB_EVERY_PLUGIN})
mqb_add_python_test(docs.options ../site/option_tables.py check $<TARGET_FILE:mqbridge> "${PROJECT_SOURCE_DIR}/docs" PLUGINS ${MQB_EVERY_PLUGIN})
mqb_add_python_test(e2e.gallery brokers/gallery_test.py PLUGINS ${MQB_EVERY_PLUGIN} SHARED amqp amqp1) # it freezes its Kafka
mqb_add_python_test(e2e.everyday_tasks brokers/everyday_tasks_test.py
    PLUGINS admin amqp http kafka mqtt nats object_store redis_streams sqlx timer SHARED amqp kafka)
