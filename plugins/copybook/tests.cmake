mqb_add_python_test(e2e.copybook copybook_test.py PLUGINS copybook)
