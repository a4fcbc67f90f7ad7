routes:
  orders:
    input:
      amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: placed-orders}
    output:
      http:
        url: "${API_URL:-http://localhost:8080}/orders/${payload:id}"
        method: PUT   # repeating it is harmless
        bearer_token: "${API_TOKEN:-example-token}"
        request_timeout_ms: 5000
        ignore_response: true   # the orders expect no reply
      steps:
        - retry: {max_attempts: 5, initial_interval_ms: 500}
    max_deliveries: 1   # when `retry` gives up, store a dead letter
