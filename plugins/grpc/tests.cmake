mqb_add_python_test(e2e.grpc_bridge grpc/bridge_test.py PLUGINS grpc COST 10)
mqb_add_python_test(conformance.grpc web/conformance_test.py -k test_grpc PLUGINS grpc)
mqb_add_python_test(e2e.grpc_dynamic grpc/dynamic_test.py PLUGINS grpc http)
mqb_add_python_test(e2e.grpc_transport grpc/transport_test.py PLUGINS grpc)
