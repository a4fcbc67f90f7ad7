mqb_add_python_test(e2e.timer timer_test.py PLUGINS timer http)
