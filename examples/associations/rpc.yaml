routes:
  rpc:
    batch_size: 1
    input:
      http: {listen: "${LISTEN:-127.0.0.1:8080}", path: /orders, method: POST}
    output:
      ibmmq_rpc:
        url: "${IBMMQ_URL:-localhost(1414)}"
        queue_manager: QM1
        channel: APP.SVRCONN
        output_queue: ORDERS
        input_queue: ORDERS.REPLIES
        max_waiting: 80
        payload: xml
        xml_root: order
