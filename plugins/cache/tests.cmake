mqb_add_python_test(e2e.cache cache_test.py PLUGINS cache redis_streams)
