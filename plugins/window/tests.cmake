mqb_add_python_test(e2e.window window_test.py Results PLUGINS window dir_spool)
mqb_add_python_test(chaos.window window_test.py Crashes PLUGINS window nats redis_streams)
mqb_add_python_test(e2e.window_partitions window_test.py Partitions PLUGINS window kafka SHARED kafka)
mqb_add_python_test(e2e.window_replay window_replay_test.py PLUGINS window)
