# compatibility: the route files of mq-bridge and all that was observed of it, on the real program; docs/migrate/from-mq-bridge.md is the
# result.
mqb_add_python_test(e2e.compatibility compatibility/compatibility_test.py PLUGINS ${MQB_EVERY_PLUGIN} TIMEOUT 600)

# These need mq-bridge's program: see the script.
function(mqb_add_handover_test name classes)
    mqb_add_python_test(e2e.handover_${name} compatibility/handover_test.py ${classes} ${ARGN} CONFIGURATIONS peers)
endfunction()
mqb_add_handover_test(local "Files;Ipc;Spool" PLUGINS dir_spool)
mqb_add_handover_test(amqp Amqp PLUGINS amqp SHARED amqp)
mqb_add_handover_test(kafka Kafka PLUGINS kafka SHARED kafka)
mqb_add_handover_test(mongodb "MongoDbCapture;MongoDbQueue" PLUGINS mongodb)
mqb_add_handover_test(mqtt "Mqtt;MqttVersion3" PLUGINS mqtt)
mqb_add_handover_test(nats "CoreNats;Nats" PLUGINS nats)
mqb_add_handover_test(postgres PostgresCapture PLUGINS sqlx)
mqb_add_handover_test(redis_streams Redis PLUGINS redis_streams)
mqb_add_handover_test(zeromq ZeroMq PLUGINS zeromq)
