# split: an input middleware that makes one message of each element of a JSON array, or of each line.
find_package(simdjson REQUIRED)
mqb_add_plugin(split SOURCES consumer.cpp elements.cpp plugin.cpp LIBS mqb::payload simdjson::simdjson CONFORMANCE conformance.json)
