routes:
  receive:
    input:
      mongodb: { url: "mongodb://127.0.0.1:${PORT}", database: shop, collection: orders }
    output: { file: { path: orders.jsonl } }
