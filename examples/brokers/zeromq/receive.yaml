routes:
  receive:
    input:
      zeromq: { listen: "tcp://127.0.0.1:${PORT}", socket_type: router, ack: true }
    output: { file: { path: orders.jsonl } }
