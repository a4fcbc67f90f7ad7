# Prints the messages of the queue, and acknowledges them.
routes:
  print:
    exit_on_empty: true
    input: {@NAME@: {url: "127.0.0.1:7400", queue: orders}}
    output: {stdout: {}}
