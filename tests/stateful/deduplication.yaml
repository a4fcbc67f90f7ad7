routes:
  by_id: &plain
    input: {queue: {}, steps: [deduplication: {store: keys, ttl: 1m}]}
    output: {sink: {}}
  workers:
    <<: *plain
    concurrency: 2
    batch_size: 1
    max_deliveries: 1
    output: {sink: {}, steps: [delay: {delay: 10ms}]}
  with_dlq:
    <<: *plain
    output: {sink: {}, steps: [dlq: {endpoint: {aside: {}}}]}
  by_key:
    input: {queue: {}, steps: [deduplication: {store: keys, ttl: 1m, key: "${payload:k}", replay_response: true}]}
    output: {sink: {}}
  by_key_or_id:
    input: {queue: {}, steps: [deduplication: {store: keys, ttl: 1m, key: "${expr:k ?? $id}"}]}
    output: {sink: {}}
  passing:
    input: {queue: {}, steps: [{deduplication: {store: keys, ttl: 1m, key: "${expr:`${k}-${n}`}"}, on_error: pass}]}
    output: {sink: {}}

tests:
  - name: C099 each id fails twice and is accepted once
    route: by_id
    input: [{id: 1, payload: 1}, {id: 2, payload: 2}, {id: 3, payload: 3}, {id: 4, payload: 4}, {id: 5, payload: 5},
            {id: 6, payload: 6}, {id: 7, payload: 7}, {id: 8, payload: 8}, {id: 9, payload: 9}, {id: 10, payload: 10}]
    mocks: {output: [{fail: retryable, times: 20}]}
    expect:
      sent:
        output: [{payload: 1, at_ms: 300}, payload: 2, payload: 3, payload: 4, payload: 5, payload: 6, payload: 7, payload: 8, payload: 9, payload: 10]
  - name: C099 two workers get the same id, and one delivers it
    route: workers
    input: &twice [{id: a, payload: first}, {id: a, payload: second}]
    expect: {sent: {output: [payload: first]}, settled: [delivered, duplicate]}
  - name: C099 where that one fails the other is not lost, and its wait was no delivery
    route: workers
    input: *twice
    mocks: {output: [{fail: permanent, times: 1}]}
    expect: &second {sent: {output: [payload: second]}, settled: [dead_lettered, delivered]}
  - name: what a dlq took is not known
    route: with_dlq
    input: *twice
    mocks: {output: [{fail: permanent, times: 1}]}
    expect: *second
  - name: a copy is not acknowledged while the first one is in flight
    route: by_id
    until: 20s
    input: *twice
    mocks: {output: [delay: 30s]}
    expect: {settled: [unsettled, unsettled]}
  - name: a key is known for its time after the delivery, and a duplicate does not prolong that
    route: by_id
    input: [{id: a}, {id: a, at: 89999ms}, {id: a, at: 90s}]
    mocks: {output: [{delay: 30s, times: 1}]}
    expect: {settled: [delivered, duplicate, delivered]}
  - name: a message without its key fails, unless it is a tombstone
    route: by_key
    input: [payload: {key: 1}, payload: {k: ""}, payload: {k: 1}, payload: null]
    expect:
      settled: [dead_lettered, dead_lettered, delivered, delivered]
      dead_letters: [error: has no key, error: the key is empty]
  - name: on_error applies to a message that lacks a part of its key
    route: passing
    input: [payload: {k: 1}, payload: {k: 1}, payload: {k: 1, n: 1}, payload: {k: 1, n: 1}]
    expect: {settled: [delivered, delivered, delivered, duplicate]}
  - name: a key can fall back to the id
    route: by_key_or_id
    input: [payload: {k: 1}, payload: {k: 1}, {id: a, payload: {}}, {id: b, payload: {}}, {id: a, payload: {}}]
    expect: {settled: [delivered, duplicate, delivered, delivered, duplicate]}
  - name: a request that comes again gets the same reply, under its own correlation id
    route: by_key
    input:
      - {payload: {k: 1}, metadata: {correlation_id: a}}
      - {payload: {k: 1}, metadata: {correlation_id: b}}
      - {payload: {k: 1}, at: 5s}
    mocks: {output: [reply: {payload: "12:paid", metadata: {correlation_id: a, by: bank}}]}
    expect:
      sent: {output: [{}]}
      replies:
        - {payload: "12:paid", metadata: {correlation_id: a}}
        - {payload: "12:paid", metadata: {correlation_id: b, by: bank}}
        - {payload: "12:paid", metadata: {correlation_id: null, by: bank}}
