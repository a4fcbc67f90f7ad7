mqb_add_python_test(e2e.otel_collector web/otel_collector_test.py PLUGINS otel http)
