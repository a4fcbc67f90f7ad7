routes:
  requests:
    input:
      amqp: {url: "${AMQP_URL:-amqp://localhost}", queue: prices, create: true}
    output:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: prices}
      steps:
        - association:
            store: &index "sqlite://index.db?table=prices&durable=true"
            reply_queue: prices.replies
            return_to:
              amqp: &requester {url: "${AMQP_URL:-amqp://localhost}", routing_key: "${metadata:mqb.src.association_to}"}
  replies:
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: prices.replies, group: bridge}
    output:
      amqp: *requester
      steps:
        - association_reply: {store: *index}
