tests:
  - name: a temporary failure is retried
    input: [payload: {id: 1}]
    mocks:
      output: [{fail: retryable, times: 4}]
    expect:
      settled: [delivered]
  - name: the fifth failure makes a dead letter
    input: [payload: {id: 1}]
    mocks:
      output: [{fail: retryable, times: 5}]
    expect:
      settled: [dead_lettered]
