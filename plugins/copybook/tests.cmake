mqb_add_python_test(e2e.copybook formats/copybook_test.py PLUGINS copybook)
