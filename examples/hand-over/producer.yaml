# The producer writes each line of a file to the spool. After a crash, it resumes at its saved position.
routes:
  export:
    exit_on_empty: true
    input: { file: { path: customers.jsonl } }
    output: { dir_spool: { path: spool, shard_depth: 1, shard_width: 6, emit_done: success } }
