mqb_add_python_test(e2e.pack pack_test.py PLUGINS pack compression dir_spool encryption TIMEOUT 600)
