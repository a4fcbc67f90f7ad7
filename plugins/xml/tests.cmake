mqb_add_python_test(e2e.xml xml_test.py PLUGINS xml http dir_spool)
