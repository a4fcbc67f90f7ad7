# Exactly once between systems: one test for each class in pairs/.
function(mqb_add_pair file class)
    mqb_add_python_test(guarantees.exactly_once.${class} exactly-once/run.py ${file} ${class} COST 30 ${ARGN})
endfunction()

mqb_add_pair(into_kafka KafkaToAnotherCluster PLUGINS kafka CONFIGURATIONS long)
mqb_add_pair(into_kafka LongJetStreamToKafka PLUGINS kafka nats CONFIGURATIONS long)
mqb_add_pair(long_sql LongKafkaToPostgres PLUGINS kafka sqlx CONFIGURATIONS long)
mqb_add_pair(queues IbmMqIds PLUGINS ibmmq sqlx)
mqb_add_pair(queues SqsIds PLUGINS aws sqlx)
mqb_add_pair(queues IbmMqToPostgres PLUGINS ibmmq sqlx CONFIGURATIONS long)
mqb_add_pair(queues SqsToPostgres PLUGINS aws sqlx CONFIGURATIONS long)
