routes:
  requeue:
    batch_size: 1  # a stop at a full queue would repeat the earlier messages of a batch
    input:
      ibmmq:
        url: &url "${IBMMQ_URL:-localhost(1414)}"
        queue_manager: QM1
        channel: APP.SVRCONN
        queue: SYSTEM.DEAD.LETTER.QUEUE
        # Remove the dead-letter header, and leave the rest as its sender wrote it.
        parse_headers: [dlh]
        parse_rfh2: false
        convert: false
    output:
      switch:
        metadata_key: ibmmq.dlh.reason
        cases:
          "2053": &destination  # MQRC_Q_FULL
            ibmmq:
              url: *url
              queue_manager: QM1
              channel: APP.SVRCONN
              queue: "${metadata:ibmmq.dlh.queue}"
              target_queue_manager: "${metadata:ibmmq.dlh.queue_manager}"
              pass_context: true
              target: mq
          "2051": *destination  # MQRC_PUT_INHIBITED
        default:
          file: {path: parked.jsonl, format: envelope, fsync: batch}
