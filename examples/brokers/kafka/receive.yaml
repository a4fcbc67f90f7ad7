receive:
  input:
    kafka: { url: "127.0.0.1:${PORT}", topic: orders, group_id: billing }
  output: { file: { path: orders.jsonl, format: raw } }
