routes:
  orders:
    input:
      file: {path: orders.csv, format: csv}
    steps:
      - filter: status != "cancelled"
      - transform:
          mapping: {id: id, customer.name: customer, total: total}
          schema:
            type: object
            required: [id, total]
            properties: {id: {type: integer}, total: {type: number}}
    output:
      file: {path: orders.jsonl, format: raw}
    dead_letters:
      endpoint: {file: {path: rejected.jsonl, format: json}}
      stop_after: 100             # this many consecutive failures suggest that the file format has changed
