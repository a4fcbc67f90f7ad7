mqb_add_python_test(e2e.cache brokers/cache_test.py PLUGINS cache redis_streams)
