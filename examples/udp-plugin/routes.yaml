routes:
  collect:
    input: {udp: {address: "127.0.0.1:9514"}}
    output: {file: {path: received.txt}}
