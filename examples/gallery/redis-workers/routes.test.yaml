tests:
  - name: an address is welcomed once
    input: [payload: {mail: ada@example.com}, {payload: {mail: ada@example.com}, at_ms: 1000}]
    expect:
      sent: {output: [payload: {mail: ada@example.com}]}
