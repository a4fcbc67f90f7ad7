# web: the http and websocket plugins against independent clients and servers.
if(NOT COMMAND mqb_add_broker_test OR NOT TARGET plugin_http OR NOT TARGET plugin_websocket)
    return()
endif()

foreach(name IN ITEMS http_input http_limits http_output http_poll websocket)
    mqb_add_broker_test(${name} e2e ${name}_test.py)
    set_tests_properties(e2e.${name} PROPERTIES COST 50)
endforeach()
foreach(name IN ITEMS http websocket)
    mqb_add_broker_test(${name} conformance conformance_test.py -k test_${name})
endforeach()

mqb_add_options_test(http_options http mqb::http::config)
mqb_add_options_test(http_hmac_options http mqb::http::hmac_settings)
mqb_add_options_test(http_oauth2_options http mqb::http_client::oauth2_settings)
mqb_add_options_test(websocket_options websocket mqb::websocket::config)

if(TARGET plugin_kafka AND TARGET plugin_nats)
    mqb_add_broker_test(http_brokers e2e http_brokers_test.py)
    set_tests_properties(e2e.http_brokers PROPERTIES COST 50)
endif()
# Only `./dev ci protocols` runs it.
mqb_add_broker_test(suites protocols suites_test.py CONFIGURATIONS protocols)
