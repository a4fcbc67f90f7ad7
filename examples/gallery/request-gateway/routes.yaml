routes:
  payments:
    input:
      nats: {url: "${NATS_URL:-nats://localhost:4222}", subject: payments.charge, jetstream: false}
    steps:
      - deduplication: {store: answers, key: "${payload:payment_id}", ttl: 1d, replay_response: true}
    output:
      amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: charges, request_reply: true, request_timeout: 5s}
    require: [at_most_once]   # core NATS stores nothing; callers retry
    max_deliveries: 1         # the caller decides whether to retry
