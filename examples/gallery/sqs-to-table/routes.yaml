routes:
  payments:
    require: [effectively_once]
    input:
      aws: {queue: payments}
    output:
      postgres: {url: "${POSTGRES_URL:-postgres://localhost/shop}", table: payments, key: id, extra_column: details}
