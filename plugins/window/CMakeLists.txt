# window: an input middleware that aggregates events in tumbling windows of event time.
mqb_add_room(sdk/lib/stateful)
mqb_add_plugin(window SURFACE surface.json LIBS mqb::json mqb::stateful CONFORMANCE conformance.json
    SOURCES absent_fields.cpp chain_link.cpp config.cpp consumer.cpp decimal.cpp event_reader.cpp event_time.cpp journal.cpp plugin.cpp
    watermark.cpp window_table.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(window_state RUNS 30000)
endif()
