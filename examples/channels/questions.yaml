# Each order is sent as a request to another route. The responses are written in request order.
routes:
  orders:
    exit_on_empty: true
    input: { file: { path: orders.csv, resume: false } }
    output:
      request:
        to: { memory: { topic: questions, request_reply: true } }
        forward_to: { file: { path: answers.jsonl } }
  answer:
    exit_on_empty: true
    input: { memory: { topic: questions } }
    output:
      response: {}
      steps:
        - transform: { mapping: { order: id, customer: customer } }
