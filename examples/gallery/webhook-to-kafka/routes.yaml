routes:
  webhooks:
    input:
      http:
        listen: "${LISTEN:-127.0.0.1:8080}"
        path: /github
        method: POST
        hmac: {secret: "${WEBHOOK_SECRET:-example-secret}"}
        message_id_header: x-github-delivery   # a redelivered webhook keeps its id
        max_message_bytes: 25 MiB
    steps:
      - filter: "meta['x-github-event'] != 'ping'"
    output:
      kafka:
        url: "${KAFKA_URL:-localhost:9092}"
        topic: github-events
        key: repository.full_name
        on_missing_key: no_key   # an organization's events have no repository
    require: [at_least_once]
