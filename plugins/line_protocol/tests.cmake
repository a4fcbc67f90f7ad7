mqb_add_python_test(e2e.line_protocol line_protocol_test.py PLUGINS line_protocol http)
