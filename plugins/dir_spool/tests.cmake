mqb_add_python_test(e2e.dir_spool_gaps brokers/local_gaps_test.py Spool PLUGINS dir_spool)
mqb_add_python_test(e2e.dir_spool dir_spool_test.py PLUGINS dir_spool TIMEOUT 600)
mqb_add_python_test(chaos.kill_spool kill_spool_test.py PLUGINS dir_spool)
mqb_add_python_test(e2e.dir_spool_peek brokers/peek_test.py Spool PLUGINS dir_spool)
