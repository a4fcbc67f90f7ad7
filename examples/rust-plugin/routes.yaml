put:
  input: {file: {path: Cargo.toml, format: raw}}
  output: {shelf: {name: lines}}
take:
  input: {shelf: {name: lines}}
  output: {file: {path: /dev/stdout, format: raw}}
