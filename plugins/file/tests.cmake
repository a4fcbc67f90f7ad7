mqb_add_python_test(e2e.checkpoint_file brokers/checkpoint_test.py File PLUGINS file)
mqb_add_python_test(e2e.file_gaps brokers/local_gaps_test.py File PLUGINS file)
mqb_add_python_test(e2e.file_records formats/file_records_test.py Text Binary PLUGINS file)
