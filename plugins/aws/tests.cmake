mqb_add_python_test(e2e.aws aws_test.py PLUGINS aws COST 40)
mqb_add_python_test(conformance.aws_server brokers/database_kit_test.py -k test_aws PLUGINS aws COST 40)
mqb_add_python_test(chaos.aws chaos/databases_test.py -k test_aws PLUGINS aws CONFIGURATIONS long)
mqb_add_python_test(e2e.aws_faults brokers/aws_faults_test.py Sqs PLUGINS aws)
