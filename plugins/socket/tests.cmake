mqb_add_python_test(e2e.socket socket_test.py PLUGINS socket)
mqb_add_python_test(conformance.socket web/conformance_test.py -k test_socket PLUGINS socket)
