mqb_add_python_test(e2e.cache cache_test.py PLUGINS cache redis_streams)
mqb_add_python_test(e2e.step_defaults formats/step_defaults_test.py PLUGINS cache copybook json_schema otel schema_registry split)
mqb_add_python_test(e2e.cache_markers end-to-end/marker_steps_test.py Cache PLUGINS cache)
