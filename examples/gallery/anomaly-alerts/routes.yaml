routes:
  readings:
    input:
      file: {path: readings.jsonl}
    steps:
      - aggregate:
          store: statistics
          key: "${payload:sensor}"
          into: usual
          emit: previous
          fields:
            count: count
            mean: ema(celsius, 0.1)
            spread: ema_stddev(celsius, 0.1)
      - filter: usual.count >= 4 and abs(celsius - usual.mean) > 4 * usual.spread
    output:
      file: {path: alerts.jsonl}
