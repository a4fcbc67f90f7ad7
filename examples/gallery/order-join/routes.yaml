routes:
  checkout:
    input:
      file: {path: events.jsonl, format: envelope_json}
    steps:
      - weak_join: {group_by: order_id, branch_by: type, required: [order, payment], expected_count: 2, timeout: 5m}
    output:
      switch:
        metadata_key: join_complete
        cases:
          "true": {file: {path: ship.jsonl}}
        default: {file: {path: follow-up.jsonl}}
