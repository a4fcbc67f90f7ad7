mqb_add_python_test(e2e.sled brokers/sqlx_test.py Sled PLUGINS sqlite)
mqb_add_python_test(e2e.sled_faults brokers/sqlx_faults_test.py Sled PLUGINS sqlite)
mqb_add_python_test(e2e.stores stores_test.py PLUGINS sqlite)
mqb_add_python_test(chaos.kill_stores kill_stores_test.py PLUGINS sqlite)
