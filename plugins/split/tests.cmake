mqb_add_python_test(e2e.reshaping reshaping_test.py PLUGINS split TIMEOUT 600)
mqb_add_python_test(e2e.trace_split end-to-end/trace_test.py Split PLUGINS split)
mqb_add_python_test(e2e.marker_steps end-to-end/marker_steps_test.py BuiltIn Split PLUGINS split)
