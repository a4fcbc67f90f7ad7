routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      zeromq: { url: "tcp://127.0.0.1:${PORT}", socket_type: dealer, ack: true }
