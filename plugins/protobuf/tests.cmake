mqb_add_python_test(e2e.protobuf protobuf_test.py PLUGINS protobuf)
