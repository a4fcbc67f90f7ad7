routes:
  events:
    input:
      file: {path: events.jsonl, format: raw}
    steps:
      - deduplication:
          store: seen           # a directory
          key: "${payload:source}/${payload:id}"
          ttl_seconds: 604800   # a week
    output:
      file: {path: notifications.jsonl, format: raw}
