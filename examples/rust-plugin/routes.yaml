routes:
  put:
    input: {file: {path: Cargo.toml, format: lines, resume: false}}
    output: {shelf: {name: lines}}
  take:
    input: {shelf: {name: lines}}
    output: {stdout: {}}
