tests:
  - name: a reading that cannot be written to disk is not acknowledged
    route: collect
    input: [payload: {celsius: 21.5}]
    mocks:
      output: [{fail: retryable, error: no space left}]
    expect:
      settled: [unsettled]
  - name: after an outage the readings arrive in order
    route: collect_buffer
    input:
      - {payload: {n: 1}, metadata: &origin {mqb.src.mqtt_topic: sensors/a}}
      - {payload: {n: 2}, metadata: *origin}
      - {payload: {n: 3}, metadata: *origin}
    mocks:
      output: [{fail: retryable, times: 100}]
    expect:
      sent:
        output:
          - {payload: {n: 1}, rendered: {key: sensors/a}}
          - {payload: {n: 2}}
          - {payload: {n: 3}}
