# avro: writes Avro object container files.
find_package(Snappy CONFIG QUIET)
mqb_plugin_needs(avro Snappy_FOUND "Snappy (Debian: libsnappy-dev)")
find_package(ZLIB REQUIRED)
mqb_add_room(sdk/lib/record_codec)

mqb_add_plugin(avro SOURCES container.cpp plugin.cpp writer.cpp LIBS avro_parts Snappy::snappy ZLIB::ZLIB)
