routes:
  customers:
    require: [effectively_once, ordered]
    input:
      postgres_cdc:
        url: "${POSTGRES_URL:-postgres://localhost/shop}"
        publication: customers
        create_publication: true
        publication_tables: [customers]
        slot_name: customers_mirror
        consume: capture_all
    output:
      sqlite: {url: "sqlite://mirror.db", table: customers, columns: auto, key: id, on_truncate: delete}
