mqb_add_python_test(chaos.etcd etcd_test.py PLUGINS etcd admin amqp http kubernetes mongodb COST 50)
