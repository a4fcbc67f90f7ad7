routes:
  receive:
    input:
      amqp: { url: "amqp://127.0.0.1:${PORT}", queue: orders, create: true }
    output: { file: { path: orders.jsonl } }
