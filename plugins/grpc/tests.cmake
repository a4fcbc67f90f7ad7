mqb_add_python_test(e2e.grpc_bridge bridge_test.py PLUGINS grpc COST 10)
mqb_add_python_test(conformance.grpc web/conformance_test.py -k test_grpc PLUGINS grpc)
mqb_add_python_test(e2e.grpc_dynamic dynamic_test.py PLUGINS grpc http)
mqb_add_python_test(e2e.grpc_transport transport_test.py PLUGINS grpc)
