# Every subscriber receives every message.
orders:
  exit_on_empty: true
  input: { file: { path: orders.csv, format: csv } }
  output: { memory: { topic: news, subscribe_mode: true } }
bill:
  exit_on_empty: true
  input: { memory: { topic: news, subscribe_mode: true } }
  output: { file: { path: billed.jsonl, format: raw } }
ship:
  exit_on_empty: true
  input: { memory: { topic: news, subscribe_mode: true } }
  output: { file: { path: shipped.jsonl, format: raw } }
