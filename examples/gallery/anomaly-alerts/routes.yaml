routes:
  readings:
    input:
      file: {path: readings.jsonl, format: raw, mode: group_subscribe, group_id: alerts}
      middlewares:                # run from the last entry to the first
        - filter: usual.count >= 4 and abs(celsius - usual.mean) > 4 * usual.spread
        - aggregate:
            store: statistics
            key: "${payload:sensor}"
            into: usual
            emit: previous
            fields:
              count: count
              mean: ema(celsius, 0.1)
              spread: ema_stddev(celsius, 0.1)
    output:
      file: {path: alerts.jsonl, format: raw}
