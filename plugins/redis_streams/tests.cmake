mqb_add_python_test(e2e.redis_streams brokers/redis_streams_test.py PLUGINS redis_streams COST 40)
mqb_add_python_test(conformance.redis_streams_server brokers/database_kit_test.py -k test_redis_streams PLUGINS redis_streams COST 40)
mqb_add_python_test(chaos.redis_streams chaos/databases_test.py -k test_redis_streams PLUGINS redis_streams CONFIGURATIONS long)
mqb_add_python_test(e2e.redis_streams_faults brokers/redis_faults_test.py PLUGINS redis_streams COST 20)
