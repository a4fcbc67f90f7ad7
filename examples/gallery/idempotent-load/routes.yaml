routes:
  invoices:
    require: [effectively_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: invoices}
    output:
      mongodb: {url: "${MONGODB_URL:-mongodb://localhost:27017}", database: shop, collection: invoices, key: number}
      steps:
        - transform:
            schema:
              type: object
              required: [number, total]
              properties: {number: {type: string}, total: {type: number}, currency: {type: string, default: EUR}}
