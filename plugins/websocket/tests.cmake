mqb_add_python_test(e2e.websocket web/websocket_test.py PLUGINS websocket http COST 50)
mqb_add_python_test(conformance.websocket web/conformance_test.py -k test_websocket PLUGINS websocket)
mqb_add_python_test(e2e.websocket_session websocket_session_test.py PLUGINS websocket http)
mqb_add_python_test(e2e.websocket_options websocket_options_test.py PLUGINS websocket)
