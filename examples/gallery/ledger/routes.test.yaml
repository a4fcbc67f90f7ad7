tests:
  - name: equal postings both count, and one without an account is a dead letter
    input:
      - payload: {account: ada, cents: 500}
      - payload: {account: ada, cents: 500}
      - payload: {cents: 1}
    expect:
      sent: {output: [payload: {account: ada, cents: 500}, payload: {account: ada, cents: 500}]}
      dead_letters: [{payload: {cents: 1}, error: missing_required}]
