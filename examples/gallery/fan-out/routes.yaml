routes:
  orders:
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: orders}
    output:
      fanout:
        - amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: billing}
          steps:
            - retry: {max_attempts: 10, initial_interval: 1s, max_interval: 1m, on_exhausted: redeliver}
        - nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: search, subject: search.orders}
          steps:                  # each handles the failures of those below it
            - dlq: {endpoint: {file: {path: not-indexed.jsonl, format: envelope_json}}}
            - retry: {max_attempts: 3}
            - timeout: {timeout: 5s}
        - file: {path: archive.jsonl}
