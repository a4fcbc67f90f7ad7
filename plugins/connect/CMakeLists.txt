# connect: a middleware that runs Kafka Connect's converters, transforms and predicates.
mqb_add_room(sdk/lib/connect)
mqb_add_plugin(connect SURFACE surface.json SOURCES chain.cpp mapper.cpp plugin.cpp LIBS mqb::connect CONFORMANCE conformance.json)
