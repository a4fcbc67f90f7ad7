# Prints the lines of in.txt that have not been read yet. Delete in.txt.position to read them again.
routes:
  print:
    exit_on_empty: true
    input: {@NAME@: {path: in.txt}}
    output: {stdout: {}}
