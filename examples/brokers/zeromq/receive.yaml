receive:
  input:
    zeromq: { url: "tcp://127.0.0.1:${PORT}", socket_type: router, bind: true, ack: true }
  output: { file: { path: orders.jsonl, format: raw } }
