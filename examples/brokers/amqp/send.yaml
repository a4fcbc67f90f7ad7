routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      amqp: { url: "amqp://127.0.0.1:${PORT}", queue: orders }
