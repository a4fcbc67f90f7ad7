# split: an input middleware that makes one message of each element of a JSON array, of each line, or of each record in a file format.
mqb_add_room(sdk/lib/formats)
mqb_add_plugin(split SURFACE surface.json SOURCES config.cpp consumer.cpp elements.cpp plugin.cpp record_decoder.cpp
    LIBS mqb::formats mqb::payload mqb::json mqb::types CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(split)
endif()
