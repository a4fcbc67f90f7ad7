tests:
  - name: the caller gets the responder's answer
    input: [payload: {item: book}]
    mocks:
      output: [reply: {payload: {price: 20}}]
    expect:
      replies: [payload: {price: 20}]
