mqb_add_python_test(e2e.command_lines lines_test.py PLUGINS command)
mqb_add_python_test(e2e.python_runner python_runner_test.py PLUGINS command)
mqb_add_python_test(e2e.python_plugin python_plugin_test.py PLUGINS command)
mqb_add_python_test(e2e.command_protocol protocol_test.py PLUGINS command)
