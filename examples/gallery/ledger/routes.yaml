routes:
  ledger:
    require: [exactly_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: postings}
    steps:
      - transform:
          schema:
            type: object
            required: [account, cents]
            properties: {account: {type: string}, cents: {type: integer}}
    output:
      postgres:
        url: "${POSTGRES_URL:-postgres://localhost/shop}"
        table: balances
        insert_query: >-
          INSERT INTO balances VALUES (${payload:account}, ${payload:cents})
          ON CONFLICT (account) DO UPDATE SET cents = balances.cents + excluded.cents
