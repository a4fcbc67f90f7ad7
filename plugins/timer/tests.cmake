mqb_add_python_test(e2e.timer end-to-end/timer_test.py PLUGINS timer http)
