# avro: writes Avro object container files.
find_package(Snappy CONFIG QUIET)
mqb_plugin_needs(avro Snappy_FOUND "Snappy (Debian: libsnappy-dev)")
find_package(simdjson REQUIRED)
find_package(ZLIB REQUIRED)

# The encoder is that of schema_registry. Its sources are named here, so that this plugin builds without that one's libraries.
set(encoder_sources avro/encoder.cpp avro/from_connect.cpp avro/logical_types.cpp avro/schema.cpp json_tree.cpp type_hints.cpp)
list(TRANSFORM encoder_sources PREPEND ../schema_registry/)
mqb_add_plugin(avro SOURCES container.cpp plugin.cpp writer.cpp ${encoder_sources} LIBS simdjson::simdjson Snappy::snappy ZLIB::ZLIB)
target_include_directories(plugin_avro PRIVATE ../schema_registry)
