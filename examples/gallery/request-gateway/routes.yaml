routes:
  payments:
    input:
      nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: gateway, subject: payments.charge, no_jetstream: true}
    steps:
      - deduplication: {store: answers, key: "${payload:payment_id}", ttl_seconds: 86400, replay_response: true}
    output:
      amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: charges, request_reply: true, request_timeout_ms: 5000}
    required_delivery: at_most_once   # core NATS stores nothing; callers retry
    max_deliveries: 1                 # the caller decides whether to retry
