edition: 2
routes:
  collect:
    input:
      mqtt: {url: "${MQTT_URL:-mqtt://localhost:1883}", topic: "sensors/#", client_id: edge}
    output:
      dir_spool: {path: spool}
  upload:
    require: [ordered]
    input:
      dir_spool: {path: spool}
    output:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: readings, partition: 0}   # Kafka keeps the order only within a partition
      steps:
        - limiter: {messages_per_second: 500}
