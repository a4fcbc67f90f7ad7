routes:
  count:
    input: {queue: {}, steps: [weak_join: &pairs {group_by: g, expected_count: 2, timeout: 1s}]}
    output: {sink: {}}
  branches:
    batch_size: 3
    max_deliveries: 3
    input: {queue: {}, steps: [weak_join: {<<: *pairs, branch_by: b, required: [x, y], on_timeout: discard}]}
    output: {sink: {}}
  early:
    input: {queue: {}, steps: [weak_join: {<<: *pairs, ack: on_receive, branch_by: b}]}
    output: {sink: {}}

tests:
  - name: a group goes when it is complete or at its time, with the metadata of its first member
    route: count
    input:
      - {payload: {v: 1}, metadata: {g: a, n: 1}}
      - {payload: null, metadata: {g: b}, at: 100ms}
      - {payload: text, metadata: {g: a, n: 2}, at: 999ms}
      - {payload: 3, metadata: {g: a}}
    expect:
      sent:
        output:
          - {payload: '[{"v":1},"text"]', metadata: {g: a, n: 1}, at_ms: 999}
          - {payload: "[null]", metadata: {g: b}, at_ms: 1100}
          - {payload: "[3]", at_ms: 1999}
  - name: messages without the key are not joined
    route: count
    input: [payload: {g: Ada}, payload: {g: Bob}]
    expect: {sent: {output: []}, dead_letters: [error: 'lacks the metadata "g"', error: in a metadata step]}
  - name: members are not acknowledged before the output has the join
    route: count
    until: 500ms
    input: &two [{payload: 1, metadata: {g: a, b: x}}, {payload: 2, metadata: {g: a, b: y}, at: 10ms}]
    mocks: {output: [delay: 600ms]}
    expect: {settled: [unsettled, unsettled]}
  - name: a join that fails is sent again
    route: count
    input: *two
    mocks: &twice {output: [{fail: retryable, times: 2}]}
    expect: {sent: {output: [payload: [1, 2]]}}
  - name: a join that is refused makes a dead letter of each member
    route: count
    input: *two
    mocks: {output: [{fail: permanent, error: too wide}]}
    expect: {dead_letters: [{payload: 1, error: too wide}, {payload: 2, error: too wide}]}
  - name: a reply goes to every member
    route: count
    input: *two
    mocks: {output: [reply: {payload: thanks}]}
    expect: {replies: [payload: thanks, payload: thanks]}
  - name: the first of each branch counts, what is left over is discarded, and a message without a branch fails
    route: branches
    input: [{payload: 1, metadata: {g: a, b: y}}, {payload: 2, metadata: {g: a, b: y}}, {payload: 3, metadata: {g: a}},
            {payload: 4, metadata: {g: a, b: z}},
            {payload: 5, metadata: {g: a, b: x}}, {payload: 6, metadata: {g: a, b: x}}]
    expect:
      sent: {output: [{payload: {x: 5, y: 1, z: 4}, metadata: {join_branches: "x,y,z", join_complete: "true"}}]}
      settled: [delivered, discarded, dead_lettered, delivered, delivered, discarded]
  - name: on_receive acknowledges at once
    route: early
    until: 1ms
    input: &one [{payload: 1, metadata: {g: a, b: x}}]
    expect: {sent: {output: []}, settled: [delivered]}
  - name: on_receive still tries a join again
    route: early
    input: *one
    mocks: *twice
    expect: {sent: {output: [{payload: {x: 1}, metadata: {join_complete: "false"}, at_ms: 1300}]}}
  - name: a join that fails does not meet later messages of its key
    route: branches
    input: [&x {payload: 1, metadata: {g: a, b: x}}, &y {payload: 2, metadata: {g: a, b: y}}, {<<: *x, payload: 3, at: 50ms}, {<<: *y, payload: 4, at: 900ms}]
    mocks: *twice
    expect: {sent: {output: [payload: {x: 1, y: 2}, payload: {x: 3, y: 4}]}}
  - name: max_deliveries counts the tries of a join
    route: branches
    input: [*x, *y]
    mocks: {output: [{fail: retryable, error: busy}]}
    expect: {dead_letters: [{error: busy, at_ms: 300}, error: busy]}
  - name: no group times out because the output is slow
    route: branches
    input: [*x, *y, *x, *y, *x, *y, *x, *y, *x, *y, *x, *y]
    mocks: {output: [delay: 5s]}
    expect: {sent: {output: [{}, {}, {}, {}, {}, {}]}}
