# The reading process. It listens on the socket, and exits when the writer disconnects.
routes:
  import:
    exit_on_empty: true
    input: { memory: { topic: "unix://${SCRATCH}/orders.sock", ack: true } }
    output: { file: { path: imported.jsonl } }
