mqb_add_python_test(e2e.timer timer_test.py PLUGINS timer http)
mqb_add_python_test(e2e.timer_edition timer_edition_test.py PLUGINS timer)
