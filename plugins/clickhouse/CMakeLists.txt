# clickhouse: inserts, mirrors, a cursor input and lookups over ClickHouse's HTTP interface.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(clickhouse CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(clickhouse boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
find_package(OpenSSL REQUIRED)
mqb_add_room(sdk/lib/changes)
mqb_add_room(sdk/lib/conversion)
mqb_add_room(sdk/lib/http_sink)
mqb_add_room(sdk/lib/mirror)

# The parsers, which the fuzz target links too.
add_library(clickhouse_parts STATIC input/position.cpp mirroring/source_table.cpp output/lookup_query.cpp sql.cpp
    types/column_type.cpp types/description.cpp types/new_columns.cpp types/numbers.cpp types/row_types.cpp types/times.cpp types/value_writer.cpp)
target_include_directories(clickhouse_parts PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(clickhouse_parts PUBLIC mqb::changes mqb::conversion)
set_target_properties(clickhouse_parts PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(clickhouse SURFACE surface.json LIBS clickhouse_parts mqb::http_sink mqb::mirror mqb::support OpenSSL::Crypto
    SOURCES config.cpp plugin.cpp query_client.cpp responses.cpp input/consumer.cpp input/table_queries.cpp input/table_reader.cpp
    mirroring/catalog_check.cpp mirroring/incoming.cpp mirroring/mirrored_table.cpp mirroring/progress.cpp mirroring/publisher.cpp
    mirroring/row_buffer.cpp mirroring/saved_rows.cpp mirroring/server.cpp mirroring/state_table.cpp mirroring/stored_table.cpp
    mirroring/table_diff.cpp mirroring/table_editor.cpp mirroring/verifier.cpp mirroring/writer.cpp
    output/insert_batch.cpp output/publisher.cpp output/row_encoder.cpp output/row_reader.cpp output/sink.cpp output/table_changes.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(clickhouse RUNS 20000 LIBS clickhouse_parts)
endif()
