# Prints the messages of the queue, which removes them.
routes:
  print:
    exit_on_empty: true
    input: {@NAME@: {path: queue.db}}
    output: {stdout: {}}
