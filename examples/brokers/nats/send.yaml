routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      nats: { url: "nats://127.0.0.1:${PORT}", stream: orders, subject: orders.new }
