routes:
  customers:
    require: [effectively_once]
    input:
      postgres_cdc: {url: "${POSTGRES_URL:-postgres://localhost/shop}", tables: [customers]}
    output:
      sqlite: {url: "sqlite://mirror.db", table: customers, key: id, on_truncate: delete}
