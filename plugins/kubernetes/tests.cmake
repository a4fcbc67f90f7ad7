mqb_add_python_test(kubernetes.leases kubernetes_test.py PLUGINS kubernetes admin CONFIGURATIONS kubernetes)
mqb_add_python_test(e2e.lease_access lease_access_test.py PLUGINS kubernetes admin)
