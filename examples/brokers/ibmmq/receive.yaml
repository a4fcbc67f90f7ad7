routes:
  receive:
    input:
      ibmmq: { url: "127.0.0.1(${PORT})", queue_manager: QM1, channel: APP.SVRCONN, queue: ORDERS }
    output: { file: { path: orders.jsonl } }
