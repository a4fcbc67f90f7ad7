mqb_add_python_test(e2e.avro avro_format_test.py Files PLUGINS avro)
mqb_add_python_test(e2e.avro_types avro_types_test.py PLUGINS avro schema_registry)
mqb_add_python_test(e2e.connect_s3_avro avro_format_test.py S3 PLUGINS avro object_store kafka connect schema_registry SHARED kafka)
mqb_add_python_test(e2e.avro_round_trip formats/round_trip_test.py Avro PLUGINS avro)
