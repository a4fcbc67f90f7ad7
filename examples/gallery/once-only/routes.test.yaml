tests:
  - name: an event is remembered for a week
    until_ms: 700000000
    input:
      - payload: &event {source: shop, id: 1}
      - payload: {source: app, id: 1}
      - {payload: *event, at_ms: 604799000}
      - {payload: *event, at_ms: 604800000}
    expect:
      settled: [delivered, delivered, duplicate, delivered]
  - name: a retry is not a duplicate
    input: [payload: *event]
    mocks:
      output: [{fail: retryable, times: 2}]
    expect:
      sent: {output: [payload: *event]}
