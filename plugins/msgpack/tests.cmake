mqb_add_python_test(e2e.msgpack msgpack_test.py PLUGINS msgpack)
