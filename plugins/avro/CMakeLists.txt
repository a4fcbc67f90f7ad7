# avro: a format for Avro object container files, and a middleware for single records.
find_package(Snappy CONFIG QUIET)
mqb_plugin_needs(avro Snappy_FOUND "Snappy (Debian: libsnappy-dev)")
find_package(BZip2 QUIET)
mqb_plugin_needs(avro BZIP2_FOUND "bzip2 (Debian: libbz2-dev)")
find_package(LibLZMA QUIET)
mqb_plugin_needs(avro LIBLZMA_FOUND "liblzma (Debian: liblzma-dev)")
find_package(ZLIB REQUIRED)
find_library(MQB_zstd_LIBRARY zstd REQUIRED)
find_library(MQB_lz4_LIBRARY lz4 REQUIRED)
mqb_add_room(sdk/lib/conversion)
mqb_add_room(sdk/lib/record_codec)

add_library(avro_files STATIC block_codec.cpp container.cpp container_reader.cpp derived_schemas.cpp reader.cpp writer.cpp)
target_include_directories(avro_files PUBLIC .)
target_link_libraries(avro_files PUBLIC avro_parts
    PRIVATE BZip2::BZip2 LibLZMA::LibLZMA Snappy::snappy ZLIB::ZLIB ${MQB_zstd_LIBRARY} ${MQB_lz4_LIBRARY})
set_target_properties(avro_files PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(avro SURFACE surface.json SOURCES plugin.cpp step.cpp LIBS avro_files mqb::conversion CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(avro_file RUNS 10000 LIBS avro_files)
endif()
