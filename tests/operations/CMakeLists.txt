# operations: metrics, the live page, reloads and exclusive routes, against Prometheus, Chromium, etcd and Kubernetes.
if(NOT COMMAND mqb_add_broker_test OR NOT TARGET plugin_admin OR NOT TARGET plugin_etcd OR NOT TARGET plugin_kubernetes)
    return()
endif()

foreach(name IN ITEMS metrics admin_access live_commands live_page reload)
    mqb_add_broker_test(${name} e2e ${name}_test.py)
endforeach()
mqb_add_plugin(unstable NO_INSTALL SOURCES unstable.cpp)
mqb_add_broker_test(isolation chaos isolation_test.py)
mqb_add_broker_test(reload chaos reload_brokers_test.py)
mqb_add_broker_test(etcd chaos etcd_test.py)
set_tests_properties(chaos.reload chaos.etcd PROPERTIES COST 50)
# Only `./dev ci kubernetes` runs it.
mqb_add_broker_test(leases kubernetes kubernetes_test.py CONFIGURATIONS kubernetes)

foreach(name IN ITEMS admin etcd kubernetes)
    mqb_add_options_test(${name}_options ${name} mqb::${name}::config)
endforeach()
