tests:
  - name: the reply reaches Kafka without a second request
    input: &transfer [payload: TRANSFER 100.00]
    mocks:
      output.request.to: [reply: {payload: BOOKED}]
      output.request.forward_to: [{fail: retryable, times: 2}]
    expect:
      sent:
        output.request.to: *transfer
        output.request.forward_to: [payload: BOOKED]
      settled: [delivered]
  - name: a transfer without a reply is a dead letter
    input: *transfer
    mocks:
      output.request.to: [{fail: retryable, error: no reply, delay_ms: 30000}]
    expect:
      sent: {output.request.forward_to: []}
      dead_letters: [{payload: TRANSFER 100.00, error: no reply, at_ms: 30000}]
