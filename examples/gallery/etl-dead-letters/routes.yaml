routes:
  orders:
    input:
      file: {path: orders.csv}
    steps:
      - filter: status != "cancelled"
      - transform:
          mapping: {id: id, customer.name: customer, total: total}
          schema:
            type: object
            required: [id, total]
            properties: {id: {type: integer}, total: {type: number}}
    output:
      file: {path: orders.jsonl}
    dead_letters:
      endpoint: {file: {path: rejected.jsonl, format: envelope_json}}
      stop_after: 100             # this many consecutive failures suggest that the file format has changed
