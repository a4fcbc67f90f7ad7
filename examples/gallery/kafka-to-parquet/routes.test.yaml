tests:
  - name: a record is not committed before its object is stored
    input: [payload: {page: home}]
    mocks:
      output: [fail: retryable]
    expect:
      settled: [unsettled]
