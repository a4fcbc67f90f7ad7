routes:
  send:
    input: { file: { path: orders.csv } }
    output:
      kafka: { url: "127.0.0.1:${PORT}", topic: orders }
