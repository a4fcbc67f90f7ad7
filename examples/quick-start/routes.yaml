# Converts each CSV row to a JSON object whose id and total are numbers. One row exceeds max_message_bytes and becomes a dead letter.
routes:
  orders:
    description: Converts a CSV file to JSON Lines
    exit_on_empty: true
    input:
      file: { path: orders.csv, resume: false }
    steps:
      - transform: { schema: { properties: { id: { type: integer }, total: { type: number } } } }
    output:
      file: { path: orders.jsonl, max_message_bytes: 120 }
