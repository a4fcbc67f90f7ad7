routes:
  timed:
    input:
      queue: {}
      steps:
        - aggregate:
            store: sums
            time: t
            on_error: pass
            entries:
              - key: "${payload:k}"
                into: s
                fields: {n: count, l: last(v), e: "ema(v, 0.25)", ev: "ema_variance(v, 0.25)", h: "ema(v, 10s)", hs: "ema_stddev(v, 10s)",
                         dc: decayed_count(10s), ds: "decayed_sum(v, 10s)"}
              - {key: "${payload:k}", into: p, emit: previous, fields: {dc: decayed_count(10s)}}
    output: {sink: {}}
  by_clock:
    batch_size: 1
    input:
      queue: {}
      steps: [aggregate: {consistency: single_writer, max_keys: 2, on_full: evict, on_error: drop, key: "${payload:k}", into: s, fields: {dc: decayed_count(1m)}}]
    output: {sink: {}}
  full:
    input:
      queue: {}
      steps: [aggregate: {consistency: single_writer, max_keys: 2, key: "${payload:k}", into: s, fields: {n: count}}]
    output: {sink: {}}
  exact:
    batch_size: 1
    input:
      queue: {}
      steps: [aggregate: {store: sums, max_keys: 1, key: "${payload:k}", into: s, fields: {sum: sum(v), last: last(v), max: max(v), mean: mean(v)}}]
    output: {sink: {}}
  at_input:
    input:
      queue: {}
      steps:
        - aggregate: &both
            store: sums
            key: "${payload:k}"
            into: n
            expression: "(state ?? 0) + 1"
            entries:
              - {key: "${payload:k}", into: all, expression: "{sum: (state.sum ?? 0) + v, last: [v, state.last[0]]}", output: "[state.sum, state.last[1]]"}
    output: {sink: {}}
  at_output:
    concurrency: 4
    batch_size: 1
    input: {queue: {}}
    output: {sink: {}, steps: [retry: {}, aggregate: *both]}

tests:
  - name: time in three forms, a late message, one that is skipped, and one that sets the time back
    route: timed
    input:
      - payload: {k: a, v: 10, t: 1700000000000}
      - payload: {k: a, v: "20", t: 1700000010}
      - {payload: {k: a, v: 5, t: 1700000005000}, at: 1ms}
      - payload: {k: a, v: 7, t: "2023-11-14T22:13:50Z"}
      - payload: {k: a, t: 1700000031}
      - {payload: {k: a, v: 1, t: 5}, metadata: {mqb.aggregate.overwrite: "true"}}
    expect:
      sent:
        output:
          - payload: '{"k":"a","v":10,"t":1700000000000,"s":{"dc":1.0,"ds":10.0,"e":10.0,"ev":null,"h":10.0,"hs":null,"l":10.0,"n":1},"p":null}'
          - payload_has: {s: {dc: 1.5, ds: 25, e: 15.714285714285714, h: 16.666666666666668, hs: 7.071067811865475}, p: {dc: 0.5}}
          - payload_has: {s: {dc: 2.2071067811865475, ds: 28.535533905932738, e: 11.08108108108108, h: 12.928932188134524, l: 20}, p: {dc: 1.5}}
            metadata: {mqb.aggregate.late: "s,p"}
          - payload_has: {s: {dc: 1.551776695296637, e: 9.588571428571429, ev: 42.144864864864864, h: 9.108194187554387, l: 7, n: 4}}
          - {payload: {k: a, t: 1700000031, p: {dc: 1.447858852209722}}, metadata: {mqb.aggregate.skipped: s}}
          - {payload_has: {s: {l: 1, n: 5}}, metadata: {mqb.aggregate.late: null}}
  - name: without a field the clock says the time, and with on_full evict the state that was used least recently makes room
    route: by_clock
    input: [payload: {k: a}, payload: {k: b}, {payload: {k: a}, at: 1m}, payload: {k: c}, payload: {k: a}, payload: {k: b}, payload: {}]
    expect:
      sent: {output: [&first {payload_has: {s: {dc: 1}}}, *first, payload_has: {s: {dc: 1.5}}, *first, payload_has: {s: {dc: 2.5}}, *first]}
      settled: [delivered, delivered, delivered, delivered, delivered, delivered, discarded]
  - name: without a store, a key for which there is no room fails and the others keep their states
    route: full
    input: [payload: {k: a}, payload: {k: b}, payload: {k: c}, {payload: {k: a}, at: 1s}]
    expect:
      sent: {output: [payload_has: {s: {n: 1}}, payload_has: {s: {n: 1}}, payload_has: {s: {n: 2}}]}
      dead_letters: [{payload: {k: c}, error: "have reached max_keys"}]
  - name: sums and kept values are exact, also after a state was read from the store
    route: exact
    input: [payload: {k: a, v: 0.1}, payload: {k: b, v: 9007199254740993}, payload: {k: a, v: 0.2}, payload: {k: b, v: 9007199254740992}]
    expect:
      sent:
        output:
          - {}
          - payload: '{"k":"b","v":9007199254740993,"s":{"last":9007199254740993,"max":9007199254740993,"mean":9007199254740992,"sum":9007199254740993}}'
          - payload: '{"k":"a","v":0.2,"s":{"last":0.2,"max":0.2,"mean":0.15,"sum":0.3}}'
          - payload: '{"k":"b","v":9007199254740992,"s":{"last":9007199254740992,"max":9007199254740993,"mean":9007199254740992,"sum":18014398509481985}}'
  - &once
    name: a message that fails changes no state, and one that is sent again is counted once
    route: at_input
    input: [payload: {k: a, v: 0.1}, payload: {k: a, v: x}, {payload: {k: a, v: 0.2}, at: 5s}]
    mocks: {output: [{fail: retryable, times: 2}]}
    expect:
      sent: {output: [payload_has: {n: 1, all: [0.1, null]}, payload_has: {n: 2, all: [0.3, 0.1]}]}
      dead_letters: [{payload: {k: a, v: x}, error: "aggregate: all: "}]
  - {<<: *once, route: at_output}
