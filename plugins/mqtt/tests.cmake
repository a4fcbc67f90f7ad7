mqb_add_broker_example(mqtt)
mqb_add_python_test(conformance.mqtt brokers/kit_test.py -k mqtt PLUGINS mqtt COST 50)
mqb_add_python_test(e2e.mqtt brokers/mqtt_test.py PLUGINS mqtt COST 150)
mqb_add_python_test(chaos.mqtt chaos/brokers_test.py -k mqtt PLUGINS mqtt COST 50)
