routes:
  events:
    input:
      file: {path: events.jsonl, resume: false}
    steps:
      - deduplication:
          store: seen           # a directory
          key: "${payload:source}/${payload:id}"
          ttl: 7d
    output:
      file: {path: notifications.jsonl}
