routes:
  transfers:
    max_deliveries: 1
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: transfers, group: core-banking}
    output:
      request:
        to:
          ibmmq:
            url: "${IBMMQ_URL:-localhost(1414)}"
            queue_manager: QM1
            channel: APP.SVRCONN
            queue: TRANSFERS
            format: MQSTR
            request_reply: true
            request_timeout: 30s
            target: mq
        forward_to:
          kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: transfer-results}
          steps:
            - retry: {max_attempts: 100}
