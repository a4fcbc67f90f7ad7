routes:
  signups:
    input:
      redis: {url: "${REDIS_URL:-redis://localhost}", stream: signups, group: welcome}
    steps:
      - deduplication: {store: "${REDIS_URL:-redis://localhost}", key: "${payload:mail}", ttl: 1d}
    output:
      redis: {url: "${REDIS_URL:-redis://localhost}", stream: welcome-mails, maxlen: 1000000}
