routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      mongodb: { url: "mongodb://127.0.0.1:${PORT}", database: shop, collection: orders, format: envelope_json }
