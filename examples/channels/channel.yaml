# Two routes in one process, connected by a channel.
orders:
  exit_on_empty: true
  input: { file: { path: orders.csv, format: csv } }
  output: { memory: { topic: orders, capacity: 100 } }
bill:
  exit_on_empty: true
  input: { memory: { topic: orders } }
  output: { file: { path: bills.jsonl, format: raw } }
