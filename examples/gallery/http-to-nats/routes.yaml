routes:
  quotes:
    input:
      http: {url: "${LISTEN:-127.0.0.1:8080}", path: /quote, method: POST}
    output:
      nats:
        url: "${NATS_URL:-nats://localhost:4222}"
        subject: prices.quote
        no_jetstream: true
        request_reply: true
        request_timeout_ms: 2000
    # A batch completes with its slowest request, so each request gets its own.
    batch_size: 1
    send_window: 100
