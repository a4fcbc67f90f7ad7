mqb_add_broker_example(zeromq)
mqb_add_python_test(conformance.zeromq brokers/kit_test.py -k zeromq PLUGINS zeromq COST 50)
mqb_add_python_test(e2e.zeromq brokers/zeromq_test.py PLUGINS zeromq COST 150)
mqb_add_python_test(chaos.zeromq chaos/kill_zeromq_test.py PLUGINS zeromq COST 50)
