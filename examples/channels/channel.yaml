# Two routes in one process, connected by a channel.
routes:
  orders:
    exit_on_empty: true
    input: { file: { path: orders.csv, resume: false } }
    output: { memory: { topic: orders, capacity: 100 } }
  bill:
    exit_on_empty: true
    input: { memory: { topic: orders } }
    output: { file: { path: bills.jsonl } }
