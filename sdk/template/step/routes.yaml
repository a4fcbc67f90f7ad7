# Prints the records of in.jsonl with their numbers. The directory `counts` keeps them between runs.
routes:
  number:
    exit_on_empty: true
    input: {file: {path: in.jsonl}}
    steps:
      - {@NAME@: {key: "${payload:user}", store: counts}}
      - transform: set($root, "count", meta.count)
    output: {stdout: {}}
