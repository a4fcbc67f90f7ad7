# compatibility: the route files of mq-bridge and all that was observed of it, on the real program; docs/compatibility.md is the result.
mqb_add_python_test(e2e.compatibility compatibility/compatibility_test.py PLUGINS ${MQB_EVERY_PLUGIN} TIMEOUT 600)
