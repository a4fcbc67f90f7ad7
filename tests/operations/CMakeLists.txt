# operations: the host in service. The tests of the plugins admin, etcd and kubernetes share the helpers of this directory.
if(NOT TARGET plugin_admin)
    return()
endif()

mqb_add_plugin(unstable NO_INSTALL SOURCES unstable.cpp)
mqb_add_python_test(chaos.isolation operations/isolation_test.py PLUGINS admin http)
mqb_add_python_test(chaos.reload operations/reload_brokers_test.py PLUGINS admin kafka nats COST 50)
mqb_add_python_test(e2e.slow_routes operations/slow_routes_test.py PLUGINS admin nats COST 30)
mqb_add_python_test(e2e.checkpoint_lease operations/checkpoint_lease_test.py PLUGINS admin etcd)
mqb_add_python_test(e2e.memory_limit operations/memory_limit_test.py PLUGINS admin)
mqb_add_python_test(e2e.points operations/points_test.py PLUGINS admin pack split)
mqb_add_python_test(e2e.service operations/service_test.py PLUGINS admin)
