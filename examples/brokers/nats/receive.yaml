routes:
  receive:
    input:
      nats: { url: "nats://127.0.0.1:${PORT}", stream: orders, subject: orders.new }
    output: { file: { path: orders.jsonl } }
