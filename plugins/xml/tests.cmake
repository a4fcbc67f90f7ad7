mqb_add_python_test(e2e.xml formats/xml_test.py PLUGINS xml http dir_spool)
