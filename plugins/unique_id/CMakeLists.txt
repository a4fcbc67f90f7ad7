# unique_id: an input middleware that declares the id by which an exactly-once output recognizes a message.
mqb_add_room(sdk/lib/support)
mqb_add_plugin(unique_id SOURCES plugin.cpp LIBS mqb::payload mqb::support CONFORMANCE conformance.json)
