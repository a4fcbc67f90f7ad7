mqb_add_python_test(e2e.encryption encryption_test.py PLUGINS encryption dir_spool TIMEOUT 600)
