mqb_add_python_test(e2e.compression compression_test.py PLUGINS compression dir_spool TIMEOUT 600)
