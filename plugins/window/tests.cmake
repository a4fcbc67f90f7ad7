mqb_add_python_test(e2e.window brokers/window_test.py Results PLUGINS window dir_spool)
mqb_add_python_test(chaos.window brokers/window_test.py Crashes PLUGINS window nats redis_streams)
mqb_add_python_test(e2e.window_partitions brokers/window_test.py Partitions PLUGINS window kafka SHARED kafka)
mqb_add_python_test(e2e.window_replay end-to-end/window_replay_test.py PLUGINS window)
