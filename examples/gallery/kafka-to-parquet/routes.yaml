edition: 2
routes:
  archive:
    require: [effectively_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: views, group: lake}
    output:
      s3:
        url: "s3://${BUCKET:-lake}/views"
        format: parquet
        compression: zstd
        name_by: source_position
        date_partition_time: "${metadata:timestamp}"
        date_partition_style: hive
        rolling: {every: 1m}
