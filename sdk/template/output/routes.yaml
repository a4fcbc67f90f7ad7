# Writes each line of in.txt to a file in jobs.
routes:
  write:
    exit_on_empty: true
    input: {file: {path: in.txt}}
    output: {@NAME@: {path: jobs}}
