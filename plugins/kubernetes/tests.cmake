mqb_add_python_test(kubernetes.leases operations/kubernetes_test.py PLUGINS kubernetes admin CONFIGURATIONS kubernetes)
mqb_add_python_test(e2e.lease_access operations/lease_access_test.py PLUGINS kubernetes admin)
