routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      ibmmq: { url: "127.0.0.1(${PORT})", queue_manager: QM1, channel: APP.SVRCONN, queue: ORDERS, format: MQSTR, target: mq }
