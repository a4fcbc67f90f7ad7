routes:
  at_input: &plain
    input: {queue: {}, steps: [lookup: &ask {from: {service: {}}, into: a.b, concurrency: 2}]}
    output: {sink: {}}
  in_order: {<<: *plain, require: [ordered]}
  limited: {<<: *plain, require: [ordered], max_deliveries: 3}
  cached:
    input: {queue: {}, steps: [lookup: {<<: *ask, payload: '{"id": ${payload:id}}', cache_ttl: 1s}]}
    output: {sink: {}}
  at_output:
    input: {queue: {}}
    output:
      sink: {}
      steps:
        - timeout: {timeout: 500ms}
        - lookup: {entries: [{from: {one: {}}, into: x, payload: q, metadata: {id: "${payload:id}"}}, {from: {two: {}}, into: y}]}

tests:
  - name: the answer is put in, and all else stays byte for byte
    route: at_input
    input: [payload: '{ "n": 1.50 }', payload: "{}", payload: '{"a":null}', payload: '{"a":{"b":[0], "c":2}}', payload: '{"a":1}', payload: text]
    mocks:
      input.steps[0].lookup.from: [{reply: {payload: " 7 "}, delay: 10ms}]
    expect:
      sent:
        output:
          - {payload: '{ "n": 1.50 ,"a":{"b":7}}', metadata: {lookup.found: "true", lookup.a.b.found: "true"}, at_ms: 20}
          - payload: '{"a":{"b":7}}'
          - payload: '{"a":{"b":7}}'
          - payload: '{"a":{"b":7, "c":2}}'
      dead_letters: [error: 'lookup: the payload or a parent of "a.b" is not a JSON object', payload: text]
  - name: a failure is that of one message
    route: at_input
    input: &three [payload: {id: 1}, payload: {id: 2}, payload: {id: 3}]
    mocks: &failures
      input.steps[0].lookup.from: [{when: id == 1, fail: retryable, times: 2}, {when: id == 2, fail: permanent, error: unknown}]
    expect:
      sent: {output: [payload_has: {id: 3}, payload_has: {id: 1}]}
      dead_letters: [{payload: {id: 2}, error: "lookup.from: unknown"}]
  - name: where order is required nothing overtakes it
    route: in_order
    input: *three
    mocks: *failures
    expect: {sent: {output: [payload_has: {id: 1}, payload_has: {id: 3}]}, settled: [delivered, dead_lettered, delivered]}
  - name: max_deliveries counts the attempts that are made in place
    route: limited
    input: *three
    mocks:
      input.steps[0].lookup.from: [{when: id == 1, fail: retryable, times: 3}, {when: id == 2, fail: retryable, times: 2}]
    expect: {sent: {output: [payload_has: {id: 2}, payload_has: {id: 3}]}, settled: [dead_lettered, delivered, delivered]}
  - name: what was found is kept for its time, and what was not is asked again
    route: cached
    input: [payload: {id: 1}, payload: {id: 1}, payload: {id: 2}, {payload: {id: 1}, at: 999ms}, payload: {id: 2}, {payload: {id: 1}, at: 1s}]
    mocks:
      input.steps[0].lookup.from: [{when: id == 1, reply: {payload: Ada}}]
    expect:
      sent:
        input.steps[0].lookup.from: [payload: {id: 1}, payload: {id: 2}, {payload: {id: 2}, at_ms: 999}, {payload: {id: 1}, at_ms: 1000}]
        output: [&ada {payload_has: {a: {b: Ada}}}, *ada, &none {payload_has: {a: {b: null}}}, *ada, *none, *ada]
  - name: a request that is a JSON object stays valid JSON
    route: cached
    input: [payload: {id: 'a", "admin": true'}, payload: {id: n/a}]
    expect:
      sent:
        input.steps[0].lookup.from: [payload: {id: 'a", "admin": true'}, payload: {id: n/a}]
  - name: entries are asked side by side, and once although the output fails
    route: at_output
    input: [{payload: {id: 1}, metadata: {own: m, http_path: /p}}]
    mocks:
      output.steps[1].lookup.entries[0].from: [{reply: {payload: {v: 1}}, delay: 300ms}]
      output.steps[1].lookup.entries[1].from: [{reply: {payload: gone, metadata: {http_status_code: 404}}, delay: 300ms}]
      output: [{fail: retryable, times: 1}]
    expect:
      sent:
        output.steps[1].lookup.entries[0].from: [{payload: q, metadata: {id: 1, own: null}}]
        output.steps[1].lookup.entries[1].from: [{payload: {id: 1}, metadata: {own: m, http_path: null}}]
        output: [{payload: {id: 1, x: {v: 1}, y: null}, metadata: {lookup.found: "false", lookup.x.found: "true"}, at_ms: 400}]
  - name: a timeout above it ends a question
    route: at_output
    input: [payload: {id: 1}]
    mocks:
      output.steps[1].lookup.entries[1].from: [{delay: 9s, times: 1}]
    expect: {sent: {output: [at_ms: 600]}}
