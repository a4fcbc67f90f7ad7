routes:
  receive:
    input:
      mongodb: { url: "mongodb://127.0.0.1:${PORT}", database: shop, collection: orders }
    steps:
      - filter: meta["mongodb.operation"] != "delete" # a line of the file could not mark a delete
    output: { file: { path: orders.jsonl } }
