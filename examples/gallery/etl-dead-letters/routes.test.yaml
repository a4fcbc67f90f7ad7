tests:
  - name: valid rows are typed, cancelled ones filtered and invalid ones dead-lettered
    input:
      - payload: {id: "1", customer: Ada, total: "19.90", status: paid}
      - payload: {id: "2", customer: Bo, total: "5", status: cancelled}
      - payload: {id: "3", customer: Cy, total: n/a, status: paid}
    expect:
      sent:
        output:
          - payload: {id: 1, customer: {name: Ada}, total: 19.9}
        dead_letters.endpoint:
          - payload_has: {total: n/a}
      settled: [delivered, filtered, dead_lettered]
