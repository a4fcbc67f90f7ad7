routes:
  receive:
    input:
      kafka: { url: "127.0.0.1:${PORT}", topic: orders }
    output: { file: { path: orders.jsonl } }
