tests:
  - name: a change is not confirmed while the mirror is locked
    input: [payload: {id: 1, name: Ada}]
    mocks:
      output: [fail: retryable]
    expect:
      settled: [unsettled]
