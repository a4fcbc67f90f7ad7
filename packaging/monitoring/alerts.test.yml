# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: MqbridgeHostDown
    interval: 1m
    input_series:
      - {series: 'up{job="j", instance="a"}', values: 1x4 0x20}
      - {series: 'up{job="other", instance="b"}', values: 0x25}
      - {series: 'mqbridge_build_info{job="j", instance="a"}', values: 1x4}
    alert_rule_test:
      - {alertname: MqbridgeHostDown, eval_time: 6m, exp_alerts: []}
      - alertname: MqbridgeHostDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: j, instance: a}
            exp_annotations:
              summary: "The host a cannot be scraped"
              description: "Check the process and its log."
  - name: MqbridgeRouteFailed
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="failed"}', values: 0x4 1 0x5} # a restart follows the failure
    alert_rule_test:
      - {alertname: MqbridgeRouteFailed, eval_time: 4m, exp_alerts: []}
      - {alertname: MqbridgeRouteFailed, eval_time: 9m, exp_alerts: []}
      - alertname: MqbridgeRouteFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, route: r, health: failed}
            exp_annotations:
              summary: "The route r has failed"
              description: "See the cause in mqbridge status, and fix it. If no restart is scheduled, run mqbridge resume."
  - name: MqbridgeRouteRestarting
    interval: 1m
    input_series:
      - {series: 'mqbridge_events_total{route="r", event="restarts"}', values: 1x20 2 2 3 3 4}
    alert_rule_test:
      - {alertname: MqbridgeRouteRestarting, eval_time: 22m, exp_alerts: []}
      - alertname: MqbridgeRouteRestarting
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, route: r, event: restarts}
            exp_annotations:
              summary: "The route r keeps failing and restarting"
              description: "The log has the causes. Its backlog may grow while it reports no lag."
  - name: MqbridgeRouteDisconnected
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="starting"}', values: 1x1 0x9}
      - {series: 'mqbridge_route_health{route="r", health="disconnected"}', values: 0x1 1x9}
    alert_rule_test:
      - {alertname: MqbridgeRouteDisconnected, eval_time: 4m, exp_alerts: []}
      - alertname: MqbridgeRouteDisconnected
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, route: r}
            exp_annotations:
              summary: "The route r is not connected"
              description: "mqbridge status names the endpoint and the error."
  - name: MqbridgeRoutePaused
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="paused"}', values: 1x20}
      - {series: 'mqbridge_route_needs_attention{route="r"}', values: 1x20}
      - {series: 'mqbridge_route_health{route="replaying", health="paused"}', values: 1x20}
      - {series: 'mqbridge_route_needs_attention{route="replaying"}', values: 0x20}
    alert_rule_test:
      - {alertname: MqbridgeRoutePaused, eval_time: 14m, exp_alerts: []}
      - alertname: MqbridgeRoutePaused
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, route: r, health: paused}
            exp_annotations:
              summary: "The route r is paused"
              description: "An operator or its dead letters have paused it. Run mqbridge resume."
  - name: MqbridgeRouteStalled
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="stalled"}', values: 1x10}
      - {series: 'mqbridge_route_health{route="blocked", health="stalled"}', values: 1x10}
      - {series: 'mqbridge_route_stalled_seconds{route="blocked", waits_for="message"}', values: 10+60x10}
    alert_rule_test:
      - {alertname: MqbridgeRouteStalled, eval_time: 4m, exp_alerts: []}
      - alertname: MqbridgeRouteStalled
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, route: r, health: stalled}
            exp_annotations:
              summary: "The route r is stalled"
              description: "A plugin, a step or a replay does not finish. mqbridge status says which."
  - name: MqbridgeRouteBlocked
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_stalled_seconds{route="r", waits_for="message"}', values: 10+60x10}
      - {series: 'mqbridge_route_stalled_seconds{route="other", waits_for="connection"}', values: 10+60x10}
      - {series: 'mqbridge_route_health{route="r", health="stalled"}', values: 1x10}
      - {series: 'mqbridge_route_health{route="other", health="stalled"}', values: 0x10}
    alert_rule_test:
      - {alertname: MqbridgeRouteBlocked, eval_time: 4m, exp_alerts: []}
      - alertname: MqbridgeRouteBlocked
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, route: r, waits_for: message}
            exp_annotations:
              summary: "A message of r has not got through for five minutes (message)"
              description: "mqbridge status names the message, the error and the remedy."
  - name: MqbridgeRouteDeadLettering
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="dead_lettering"}', values: 1x10}
      - {series: 'mqbridge_route_health{route="recovered", health="dead_lettering"}', values: 1x2 0x8}
    alert_rule_test:
      - {alertname: MqbridgeRouteDeadLettering, eval_time: 4m, exp_alerts: []}
      - alertname: MqbridgeRouteDeadLettering
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, route: r, health: dead_lettering}
            exp_annotations:
              summary: "The route r keeps dead-lettering or rejecting its messages"
              description: "mqbridge status has the share, and mqbridge dlq list has the errors."
  - name: MqbridgeRouteNeedsAttention
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="retrying"}', values: 1x10}
      - {series: 'mqbridge_route_needs_attention{route="r"}', values: 1x10}
      - {series: 'mqbridge_route_health{route="delivering", health="retrying"}', values: 1x10}
      - {series: 'mqbridge_route_needs_attention{route="delivering"}', values: 0x10}
      - {series: 'mqbridge_route_health{route="other", health="failed"}', values: 1x10}
      - {series: 'mqbridge_route_needs_attention{route="other"}', values: 1x10}
    alert_rule_test:
      - {alertname: MqbridgeRouteNeedsAttention, eval_time: 4m, exp_alerts: []}
      - alertname: MqbridgeRouteNeedsAttention
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, route: r, health: retrying}
            exp_annotations:
              summary: "The route r needs attention (retrying)"
              description: "mqbridge status has the reason."
  - name: MqbridgeDeadLetters
    interval: 1m
    input_series:
      - {series: 'mqbridge_messages_settled_total{route="r", outcome="dead_lettered"}', values: 3x10 4x5}
      - {series: 'mqbridge_messages_settled_total{route="r", outcome="delivered"}', values: 0+9x16}
    alert_rule_test:
      - {alertname: MqbridgeDeadLetters, eval_time: 10m, exp_alerts: []}
      - alertname: MqbridgeDeadLetters
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, route: r, outcome: dead_lettered}
            exp_annotations:
              summary: "The route r has dead-lettered messages"
              description: "Inspect them with mqbridge dlq list."
  - name: MqbridgeDeadLetterStoreFilling
    interval: 1m
    input_series:
      - {series: 'mqbridge_dead_letter_bytes{route="r"}', values: 0+10x10}
      - {series: 'mqbridge_dead_letter_limit_bytes{route="r"}', values: 100x10}
    alert_rule_test:
      - {alertname: MqbridgeDeadLetterStoreFilling, eval_time: 8m, exp_alerts: []}
      - alertname: MqbridgeDeadLetterStoreFilling
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, route: r}
            exp_annotations:
              summary: "The dead-letter store of r is over 80 % full"
              description: "The route pauses when it is full. Replay or purge its dead letters."
  - name: MqbridgeLagGrowing
    interval: 1m
    input_series:
      - {series: 'mqbridge_lag_messages{route="r"}', values: 2000+100x11 stale 3300+100x17} # one scrape lacks the lag
      - {series: 'mqbridge_lag_bytes{route="shrinking"}', values: 9000000-1000x30}
    alert_rule_test:
      - {alertname: MqbridgeLagGrowing, eval_time: 10m, exp_alerts: []}
      - alertname: MqbridgeLagGrowing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, route: r}
            exp_annotations:
              summary: "The backlog of r keeps growing"
              description: "The route is slower than its producers."
  - name: MqbridgeNoLeaseHolder
    interval: 1m
    input_series:
      - {series: 'mqbridge_route_health{route="r", health="standby", job="j", instance="a"}', values: 1x20}
      - {series: 'mqbridge_route_health{route="r", health="standby", job="j", instance="b"}', values: 0x9 1x10}
    alert_rule_test:
      - {alertname: MqbridgeNoLeaseHolder, eval_time: 9m, exp_alerts: []}
      - alertname: MqbridgeNoLeaseHolder
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, job: j, route: r}
            exp_annotations:
              summary: "No host runs the exclusive route r"
              description: "Every host is on standby. mqbridge status shows the error of the coordinator."
  - name: MqbridgeReloadFailed
    interval: 1m
    input_series:
      - {series: 'mqbridge_last_reload_successful{instance="a"}', values: 1x2 0x10}
    alert_rule_test:
      - {alertname: MqbridgeReloadFailed, eval_time: 6m, exp_alerts: []}
      - alertname: MqbridgeReloadFailed
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: "The host a could not apply its route files"
              description: "It runs the previous routes, and might not start with these files. Its log has the errors."
