routes:
  orders:
    input:
      nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: placed, subject: placed.orders}
    steps:
      - lookup:
          from:
            mongodb:
              url: "${MONGODB_URL:-mongodb://localhost:27017}"
              database: shop
              collection: customers
              find: '{"_id": {"$in": ["${message:payload}"]}}'
          payload: "${payload:customer_id}"
          into: customer
          cache_ttl: 1m
    output:
      switch:
        metadata_key: lookup.found
        cases:
          "true": {nats: {url: "${NATS_URL:-nats://localhost:4222}", stream: enriched, subject: enriched.orders}}
        default: {file: {path: unknown-customers.jsonl}}
