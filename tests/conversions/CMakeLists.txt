# conversions: one table of types from every typed source to every typed output.
mqb_add_python_test(e2e.type_conversions conversions/conversions_test.py PLUGINS avro clickhouse copybook object_store parquet protobuf schema_registry split sqlx xml)
