mqb_add_python_test(e2e.dir_spool_gaps brokers/local_gaps_test.py Spool PLUGINS dir_spool)
