mqb_add_python_test(e2e.otel_collector otel_collector_test.py PLUGINS otel http)
mqb_add_python_test(e2e.otel otel_test.py PLUGINS otel TIMEOUT 600)
