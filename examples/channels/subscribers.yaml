# Every subscriber receives every message.
routes:
  orders:
    exit_on_empty: true
    input: { file: { path: orders.csv, resume: false } }
    output: { memory: { topic: news, subscribe_mode: true } }
  bill:
    exit_on_empty: true
    input: { memory: { topic: news, subscribe_mode: true } }
    output: { file: { path: billed.jsonl } }
  ship:
    exit_on_empty: true
    input: { memory: { topic: news, subscribe_mode: true } }
    output: { file: { path: shipped.jsonl } }
