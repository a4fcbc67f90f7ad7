routes:
  archive:
    require: [effectively_once]
    input:
      kafka: {url: "${KAFKA_URL:-localhost:9092}", topic: views, group: lake}
    output:
      s3:
        url: "s3://${BUCKET:-lake}/views"
        format: parquet
        format_options:
          schema: {page: string, price: "decimal(18,2)", at: timestamp}
          on_unknown_field: infer
        compression: zstd
        name_by: source_position
        date_partition_time: "${metadata:timestamp}"
        date_partition_style: hive
        rolling: {every: 1m}
