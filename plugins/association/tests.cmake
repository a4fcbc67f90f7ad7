mqb_add_python_test(e2e.association association_test.py PLUGINS association ibmmq messageq nats)
mqb_add_python_test(e2e.qmb qmb_test.py PLUGINS association ibmmq messageq)
mqb_add_python_test(chaos.associations associations_test.py PLUGINS association amqp ibmmq kafka messageq SHARED amqp kafka COST 50)
mqb_add_python_test(e2e.association_index index_test.py PLUGINS association)
