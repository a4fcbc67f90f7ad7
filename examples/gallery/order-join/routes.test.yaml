tests:
  - name: a paid order is shipped at once, an unpaid one followed up after five minutes
    input:
      - {payload: {amount: 20}, metadata: {order_id: 1, type: payment}}
      - {payload: {item: lamp}, metadata: {order_id: 2, type: order}}
      - {payload: {item: book}, metadata: {order_id: 1, type: order}, at_ms: 2000}
    expect:
      sent:
        output.switch.cases.true:
          - {payload: {order: {item: book}, payment: {amount: 20}}, at_ms: 2000}
        output.switch.default:
          - {payload: {order: {item: lamp}}, at_ms: 300000}
