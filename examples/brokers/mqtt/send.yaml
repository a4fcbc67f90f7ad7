routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      mqtt: { url: "mqtt://127.0.0.1:${PORT}", topic: orders/new }
