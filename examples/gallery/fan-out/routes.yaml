routes:
  orders:
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: orders, group_id: fan-out}
    output:
      fanout:
        - amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: billing}
          middlewares:
            - retry: {max_attempts: 10, initial_interval_ms: 1000, max_interval_ms: 60000}
        - nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: search, subject: search.orders}
          middlewares:
            - timeout: {timeout_ms: 5000}
            - retry: {max_attempts: 3}
            - dlq: {endpoint: {file: {path: not-indexed.jsonl, format: json}}}
        - file: {path: archive.jsonl, format: raw}
