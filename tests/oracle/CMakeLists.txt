# Route files mean what they meant to 0.5.0.
mqb_add_python_test(e2e.oracle_manual oracle/oracle_test.py Manual PLUGINS ${MQB_EVERY_PLUGIN})
mqb_add_python_test(e2e.oracle_components oracle/oracle_test.py Components PLUGINS ${MQB_EVERY_PLUGIN} CONFIGURATIONS long)
