routes:
  orders:
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: orders, group_id: fan-out}
    output:
      fanout:
        - amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: billing}
          steps:
            - retry: {max_attempts: 10, initial_interval_ms: 1000, max_interval_ms: 60000}
        - nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: search, subject: search.orders}
          steps:                  # each handles the failures of those below it
            - dlq: {endpoint: {file: {path: not-indexed.jsonl, format: json}}}
            - retry: {max_attempts: 3}
            - timeout: {timeout_ms: 5000}
        - file: {path: archive.jsonl, format: raw}
