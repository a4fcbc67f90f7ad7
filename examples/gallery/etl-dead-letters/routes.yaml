routes:
  orders:
    input:
      file: {path: orders.csv, format: csv}
      middlewares:                # from the bottom up
        - transform:
            mapping: {id: id, customer.name: customer, total: total}
            schema:
              type: object
              required: [id, total]
              properties: {id: {type: integer}, total: {type: number}}
        - filter: status != "cancelled"
    output:
      file: {path: orders.jsonl, format: raw}
    dead_letters:
      endpoint: {file: {path: rejected.jsonl, format: json}}
      stop_after: 100             # so many in a row: the file has another form, and somebody has to look
