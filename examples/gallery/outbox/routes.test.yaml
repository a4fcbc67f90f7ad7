tests:
  - name: the event is published with its order as the key
    input:
      - payload: {id: 1, topic: paid, order_id: "17", event: {total: 20}}
    expect:
      sent: {output: [{payload: {total: 20}, metadata: {topic: paid, key: "17"}}]}
