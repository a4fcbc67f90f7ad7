routes:
  archive:
    require: [effectively_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: clicks, group_id: archive, source_metadata: true}
    output:
      s3: {url: "s3://${BUCKET:-archive}/clicks", format: json, compression: zstd, name_by: source_position, rolling: {every: 1m}}
