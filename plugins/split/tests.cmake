mqb_add_python_test(e2e.reshaping reshaping_test.py PLUGINS split TIMEOUT 600)
