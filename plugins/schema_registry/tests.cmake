mqb_add_python_test(e2e.schema_registry brokers/schema_registry_test.py PLUGINS schema_registry)
mqb_add_python_test(e2e.confluent confluent_test.py Serializers PLUGINS schema_registry kafka SHARED kafka)
mqb_add_python_test(e2e.confluent_capture confluent_test.py Capture PLUGINS schema_registry kafka sqlx CONFIGURATIONS long)
