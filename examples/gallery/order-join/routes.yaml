routes:
  checkout:
    input:
      file: {path: events.jsonl, format: json}
    steps:
      - weak_join: {group_by: order_id, branch_by: type, required: [order, payment], expected_count: 2, timeout_ms: 300000}
    output:
      switch:
        metadata_key: join_complete
        cases:
          "true": {file: {path: ship.jsonl, format: raw}}
        default: {file: {path: follow-up.jsonl, format: raw}}
