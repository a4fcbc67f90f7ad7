mqb_add_python_test(conformance.messageq messageq_test.py Conformance PLUGINS messageq ibmmq)
mqb_add_python_test(e2e.messageq messageq_test.py StandIn Messages Delivery Setup PLUGINS messageq ibmmq)
mqb_add_python_test(e2e.messageq_surface brokers/broker_surfaces_test.py Surfaces.test_messageq PLUGINS messageq)
