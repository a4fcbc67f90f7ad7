receive:
  input:
    mongodb: { url: "mongodb://127.0.0.1:${PORT}", database: shop, collection: orders, consume: capture_all, cursor_id: archive }
  output: { file: { path: orders.jsonl, format: raw } }
