routes:
  signups:
    input:
      redis: {url: "${REDIS_URL:-redis://localhost}", stream: signups, group: welcome, start: earliest}
    steps:
      - deduplication: {store: "${REDIS_URL:-redis://localhost}", key: "${payload:mail}", ttl_seconds: 86400}
    output:
      redis: {url: "${REDIS_URL:-redis://localhost}", stream: welcome-mails, maxlen: 1000000}
