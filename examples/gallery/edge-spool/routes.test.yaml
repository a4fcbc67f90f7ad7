tests:
  - name: a reading that cannot be written to disk is not acknowledged
    route: collect
    input: [payload: {celsius: 21.5}]
    mocks:
      output: [{fail: retryable, error: no space left}]
    expect:
      settled: [unsettled]
  - name: after an outage the readings arrive in order
    route: collect_buffer
    input: &readings [payload: {n: 1}, payload: {n: 2}, payload: {n: 3}]
    mocks:
      output: [{fail: retryable, times: 100}]
    expect:
      sent: {output: *readings}
