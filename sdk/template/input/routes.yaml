# Prints and deletes the files in jobs. To add one, write it under another name and rename it to NAME.job.
routes:
  print:
    exit_on_empty: true
    input: {@NAME@: {path: jobs}}
    output: {stdout: {}}
