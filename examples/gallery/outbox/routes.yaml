routes:
  outbox:
    input:
      postgres: {url: "${POSTGRES_URL:-postgres://localhost/shop}", table: outbox, delete_after_read: true}
    steps:
      - metadata: {set: {topic: "${payload:topic}", key: "${payload:order_id}"}}
      - transform: {expression: event}
    output:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: "shop-${metadata:topic}"}
