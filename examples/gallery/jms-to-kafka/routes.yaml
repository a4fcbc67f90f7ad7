routes:
  requests:
    input:
      amqp1:
        url: &broker "${AMQP1_URL:-amqp://localhost}"
        username: &username "${AMQP1_USERNAME:-guest}"
        password: &password "${AMQP1_PASSWORD:-guest}"
        queue: quotes
    output:
      kafka: {url: &kafka "${KAFKA_URL:-localhost:9092}", topic: quotes}
      steps:
        - association:
            store: &index "sqlite://index.db?table=quotes&durable=true"
            reply_queue: quotes.replies
            return_to:
              amqp1: &requester
                url: *broker
                username: *username
                password: *password
                queue: "${metadata:mqb.src.association_to}"
  replies:
    input:
      kafka: {url: *kafka, topic: quotes.replies, group: jms-bridge}
    output:
      amqp1: *requester
      steps:
        - association_reply: {store: *index}
