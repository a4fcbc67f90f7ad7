mqb_add_python_test(e2e.command_lines lines_test.py PLUGINS command)
