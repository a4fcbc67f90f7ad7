mqb_add_python_test(e2e.xml xml_test.py PLUGINS xml http dir_spool)
mqb_add_python_test(e2e.xml_records records_test.py PLUGINS xml)
mqb_add_python_test(e2e.xml_round_trip formats/round_trip_test.py Xml PLUGINS xml)
