routes:
  collect:
    ordered: true
    input:
      mqtt: {url: "${MQTT_URL:-mqtt://localhost:1883}", topic: "sensors/#", client_id: edge}
    output:
      disk_buffer:
        path: spool
        max_bytes: 1GiB
        to:
          # The key tells the sensors apart, and keeps the readings of each in one partition.
          kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: readings, key: "${metadata:mqb.src.mqtt_topic}"}
          steps:
            - limiter: {messages_per_second: 500}
