mqb_add_python_test(e2e.clickhouse clickhouse_test.py PLUGINS clickhouse COST 10)
mqb_add_python_test(e2e.clickhouse_values clickhouse_values_test.py PLUGINS clickhouse)
mqb_add_python_test(conformance.clickhouse clickhouse_kit_test.py PLUGINS clickhouse COST 10)
mqb_add_python_test(e2e.clickhouse_sink_faults web/sink_faults_test.py ClickHouse PLUGINS clickhouse CONFIGURATIONS long)
