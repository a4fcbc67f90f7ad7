routes:
  orders:
    input:
      amqp: {url: "${AMQP_URL:-amqp://localhost:5672}", queue: placed-orders, create: true}
    output:
      http:
        url: "${API_URL:-http://localhost:8080}/orders/${payload:id}"
        method: PUT   # repeating it is harmless
        token: "${API_TOKEN:-example-token}"
        request_timeout: 5s
      steps:
        - retry: {max_attempts: 5, initial_interval: 500ms}
