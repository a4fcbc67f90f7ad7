routes:
  quotes:
    input:
      http: {listen: "${LISTEN:-127.0.0.1:8080}", path: /quote, method: POST}
    output:
      nats:
        url: "${NATS_URL:-nats://localhost:4222}"
        subject: prices.quote
        jetstream: false
        request_reply: true
        request_timeout: 2s
    # A batch completes with its slowest request, so each request gets its own.
    batch_size: 1
    send_window: 100
