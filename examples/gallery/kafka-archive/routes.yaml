routes:
  archive:
    require: [effectively_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: clicks}
    output:
      s3: {url: "s3://${BUCKET:-archive}/clicks", format: envelope_json, compression: zstd, name_by: source_position, rolling: {every: 1m}}
