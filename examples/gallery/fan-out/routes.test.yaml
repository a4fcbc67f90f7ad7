tests:
  - name: only the branch that fails gets the order again
    input: &order [payload: {id: 1}]
    mocks:
      output.fanout[0]: [{fail: retryable, times: 12}]
    expect:
      sent:
        output.fanout[0]: *order
        output.fanout[1]: *order
        output.fanout[2]: *order
  - name: an order goes to the dlq when the index does not respond
    input: *order
    mocks:
      output.fanout[1]: [delay_ms: 60000]
    expect:
      sent:
        output.fanout[0]: *order
        output.fanout[1]: []
        output.fanout[1].steps[0].dlq.endpoint: *order
