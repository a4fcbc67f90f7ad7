tests:
  - name: a row that the database refuses is a dead letter
    input: [payload: {id: a, amount: -1}]
    mocks:
      output: [{fail: permanent, error: violates check constraint}]
    expect:
      dead_letters: [{payload: {id: a, amount: -1}, error: check constraint}]
