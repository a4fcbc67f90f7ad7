mqb_add_python_test(e2e.object_store brokers/object_store_test.py PLUGINS object_store COST 40)
mqb_add_python_test(conformance.object_store_server brokers/database_kit_test.py -k test_object_store PLUGINS object_store COST 40)
mqb_add_python_test(chaos.object_store chaos/databases_test.py -k test_object_store PLUGINS object_store COST 40)
