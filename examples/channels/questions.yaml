# Each order is sent as a request to another route. The responses are written in request order.
orders:
  exit_on_empty: true
  input: { file: { path: orders.csv, format: csv } }
  output:
    request:
      to: { memory: { topic: questions, request_reply: true } }
      forward_to: { file: { path: answers.jsonl, format: raw } }
answer:
  exit_on_empty: true
  input: { memory: { topic: questions } }
  output:
    response: {}
    steps:
      - transform: { mapping: { order: id, customer: customer } }
