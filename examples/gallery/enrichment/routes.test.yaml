tests:
  - name: a known customer is looked up once, and an unknown one goes to the default output
    input:
      - payload: {id: 1, customer_id: ada}
      - {payload: {id: 2, customer_id: ada}, at_ms: 59000}
      - payload: {id: 3, customer_id: nobody}
    mocks:
      steps[0].lookup.from:
        - {reply: {payload: {tier: gold}}, times: 1}
    expect:
      sent:
        steps[0].lookup.from: [payload: ada, payload: nobody]
        output.switch.cases.true:
          - payload: {id: 1, customer_id: ada, customer: {tier: gold}}
          - payload: {id: 2, customer_id: ada, customer: {tier: gold}}
        output.switch.default:
          - payload: {id: 3, customer_id: nobody, customer: null}
