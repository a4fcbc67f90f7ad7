# cache: a middleware that gets, sets and deletes values in a store.
mqb_add_room(sdk/lib/stateful)
mqb_add_plugin(cache SURFACE surface.json SOURCES config.cpp consumer.cpp plugin.cpp processor.cpp publisher.cpp LIBS mqb::json mqb::stateful mqb::types CONFORMANCE conformance.json)
