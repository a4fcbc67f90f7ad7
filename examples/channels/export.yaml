# The writing process. If either process crashes, unsettled messages are sent again.
export:
  exit_on_empty: true
  input: { file: { path: orders.csv, format: csv, mode: group_subscribe, group_id: export } }
  output: { memory: { topic: "unix://${SCRATCH}/orders.sock", ack: true } }
