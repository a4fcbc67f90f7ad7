# sqlx: SQL tables as inputs, outputs and stores, and change capture from PostgreSQL and MySQL.
find_package(PkgConfig QUIET)
pkg_check_modules(libpq QUIET IMPORTED_TARGET libpq>=14)
mqb_plugin_needs(sqlx libpq_FOUND "libpq 14 or later (Debian: libpq-dev)")
pkg_check_modules(libmariadb QUIET IMPORTED_TARGET libmariadb)
mqb_plugin_needs(sqlx libmariadb_FOUND "MariaDB Connector/C (Debian: libmariadb-dev)")
find_package(OpenSSL REQUIRED)
mqb_add_room(sdk/lib/changes)
mqb_add_room(sdk/lib/support)

mqb_add_plugin(sqlx LIBS mqb::changes mqb::support PkgConfig::libpq PkgConfig::libmariadb SQLite::SQLite3 simdjson::simdjson OpenSSL::Crypto
    SOURCES
    endpoint_config.cpp plugin.cpp store.cpp sql/value.cpp
    capture/change_encoder.cpp capture/change_source.cpp capture/pgoutput.cpp capture/replication_stream.cpp capture/slot.cpp
    capture/records.cpp capture/publication_watch.cpp capture/table_selection.cpp capture/catalog.cpp capture/captured_tables.cpp
    capture/omissions.cpp capture/schema_watch.cpp capture/session.cpp capture/stream_order.cpp capture/table_shape.cpp
    capture/wal_incarnations.cpp
    drivers/catalog.cpp drivers/mariadb_rows.cpp drivers/server_formats.cpp
    sql/connection.cpp drivers/mariadb.cpp dialects/mariadb_errors.cpp drivers/postgres.cpp drivers/sqlite.cpp
    events/debezium/column_field.cpp events/debezium/connect_schema.cpp events/debezium/event_format.cpp
    events/debezium/field_type.cpp events/debezium/geometry.cpp events/debezium/numeric.cpp
    events/debezium/source_block.cpp events/debezium/temporal.cpp events/debezium/value_writer.cpp
    events/encoder.cpp events/message_writer.cpp events/row_format.cpp events/table_metadata.cpp
    input/checkpoint.cpp consumer.cpp input/cursor_source.cpp input/queue_source.cpp input/table_watch.cpp
    snapshot/engine.cpp mysql/mysql_view.cpp snapshot/overlay.cpp capture/postgres_view.cpp snapshot/progress.cpp
    snapshot/range_reader.cpp snapshot/references.cpp snapshot/schedule.cpp
    input/connect_record.cpp input/table_rows.cpp input/table_scan.cpp input/writer_barrier.cpp
    output/batch_writer.cpp output/catalog_queries.cpp output/change_plans.cpp output/mirror_positions.cpp output/row_builder.cpp
    output/table_names.cpp output/table_statements.cpp output/target_rules.cpp
    output/commit_witness.cpp output/durability.cpp output/field_selection.cpp
    sql/bulk.cpp sql/json_fields.cpp output/publisher.cpp sql/query_template.cpp output/table_mapper.cpp
    sql/capacity.cpp schema/cascades.cpp schema/field_converter.cpp sql/literals.cpp schema/source_table.cpp sql/sql_type.cpp
    dialects/postgres_text.cpp schema/table_builder.cpp schema/table_editor.cpp sql/type_mapping.cpp)
target_include_directories(plugin_sqlx PRIVATE .)

# Exactly-once delivery
target_sources(plugin_sqlx PRIVATE
    sql/guarded_transaction.cpp exactly_once/id_table.cpp exactly_once/log_table.cpp exactly_once/stamped_transaction.cpp)

# mysql_cdc
find_package(ZLIB REQUIRED)
find_library(MQB_zstd_LIBRARY zstd REQUIRED)
target_link_libraries(plugin_sqlx PRIVATE ZLIB::ZLIB ${MQB_zstd_LIBRARY})
target_sources(plugin_sqlx PRIVATE
    binlog/assembler.cpp binlog/binary_json.cpp binlog/compression.cpp binlog/event.cpp binlog/gtid.cpp binlog/logged_statement.cpp
    binlog/rows.cpp binlog/scalars.cpp binlog/spool.cpp binlog/sql_tokens.cpp binlog/table_map.cpp
    mysql/capture_source.cpp mysql/catalog.cpp mysql/change_stream.cpp mysql/character_sets.cpp mysql/log_link.cpp mysql/position.cpp
    mysql/schema_changes.cpp mysql/selection.cpp mysql/server.cpp mysql/session.cpp mysql/settings.cpp mysql/streamed_table.cpp
    mysql/log_incarnation.cpp mysql/transaction_reader.cpp)
