# The writing process. If either process crashes, unsettled messages are sent again.
routes:
  export:
    exit_on_empty: true
    input: { file: { path: orders.csv } }
    output: { memory: { topic: "unix://${SCRATCH}/orders.sock", ack: true } }
