tests:
  - name: an invoice gets its defaults, and one without a number is a dead letter
    input:
      - payload: {number: 17, total: "99.5"}
      - payload: {total: 1}
    expect:
      sent: {output: [payload: {number: "17", total: 99.5, currency: EUR}]}
      dead_letters: [{payload: {total: 1}, error: missing_required}]
  - name: nothing is acknowledged while the database is down
    input: [payload: {number: 17, total: 1}]
    mocks:
      output: [fail: retryable]
    expect:
      settled: [unsettled]
