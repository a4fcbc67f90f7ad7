tests:
  - name: a push is written and a ping is not
    input:
      - {payload: {repository: {full_name: acme/shop}}, metadata: {x-github-event: push}}
      - {payload: {zen: hello}, metadata: {x-github-event: ping}}
    expect:
      sent: {output: [payload_has: {repository: {full_name: acme/shop}}]}
      settled: [delivered, filtered]
