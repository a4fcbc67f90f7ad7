mqb_add_python_test(e2e.connect_transforms transforms_test.py Recorded PLUGINS connect kafka)
mqb_add_python_test(e2e.connect_transforms_peer transforms_test.py RealClasses RealWorker PLUGINS connect kafka sqlx
    CONFIGURATIONS long)
mqb_add_python_test(e2e.connect_import connect_import_test.py PLUGINS connect kafka)
mqb_add_python_test(e2e.connect_classes connect_classes_test.py
    PLUGINS connect avro http_bulk ibmmq kafka mongodb object_store schema_registry sqlx)
mqb_add_python_test(e2e.connect_import_run connect_import_run_test.py Routes PLUGINS connect kafka ibmmq schema_registry SHARED kafka)
mqb_add_python_test(e2e.connect_import_peers connect_import_run_test.py Peers PLUGINS connect kafka SHARED kafka CONFIGURATIONS long)
mqb_add_python_test(e2e.connect_config_defs config_defs_test.py PLUGINS connect kafka CONFIGURATIONS long)
