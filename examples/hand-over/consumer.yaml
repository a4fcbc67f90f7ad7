# The consumer deletes each message from the spool once it is in the output. It exits at the DONE marker of the producer.
routes:
  import:
    input: { dir_spool: { path: spool, shard_depth: 1, shard_width: 6, stop_on_done: true } }
    output: { file: { path: imported.jsonl, fsync: batch } }
