tests:
  - name: a repeated request gets the stored response
    input:
      - payload: {payment_id: p1, amount: 20}
      - {payload: {payment_id: p1, amount: 20}, at_ms: 30000}
    mocks:
      output: [reply: &receipt {payload: {receipt: 4711}}]
    expect:
      sent: {output: [payload_has: {payment_id: p1}]}
      replies: [*receipt, *receipt]
  - name: a failed request can be repeated
    input:
      - payload: {payment_id: p1}
      - {payload: {payment_id: p1}, at_ms: 30000}
    mocks:
      output: [{fail: retryable, times: 1}, reply: *receipt]
    expect:
      settled: [dead_lettered, replied]
