# Prometheus alert rules for mqbridge. alerts.test.yml tests them.
# The rules on mqbridge_route_health only choose a delay and a severity; the host decides the health.
groups:
  - name: mqbridge
    rules:
      - alert: MqbridgeHostDown
        expr: up == 0 and on (job, instance) last_over_time(mqbridge_build_info[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The host {{ $labels.instance }} cannot be scraped"
          description: "Check the process and its log."
      - alert: MqbridgeRouteFailed
        # A failed route reports no lag, so this alert must not resolve during each attempt to restart it.
        expr: max_over_time(mqbridge_route_health{health="failed"}[2m]) == 1
        labels: {severity: critical}
        annotations:
          summary: "The route {{ $labels.route }} has failed"
          description: "See the cause in mqbridge status, and fix it. If no restart is scheduled, run mqbridge resume."
      - alert: MqbridgeRouteRestarting
        # Scrapes can miss failures that last only seconds.
        expr: increase(mqbridge_events_total{event="restarts"}[15m]) >= 2
        labels: {severity: warning}
        annotations:
          summary: "The route {{ $labels.route }} keeps failing and restarting"
          description: "The log has the causes. Its backlog may grow while it reports no lag."
      - alert: MqbridgeRouteDisconnected
        expr: sum without (health) (mqbridge_route_health{health=~"starting|disconnected"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The route {{ $labels.route }} is not connected"
          description: "mqbridge status names the endpoint and the error."
      - alert: MqbridgeRoutePaused
        expr: mqbridge_route_health{health="paused"} == 1 and ignoring (health) mqbridge_route_needs_attention == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The route {{ $labels.route }} is paused"
          description: "An operator or its dead letters have paused it. Run mqbridge resume."
      - alert: MqbridgeRouteStalled
        # MqbridgeRouteBlocked reports the stalls for which the route names what it waits for.
        expr: mqbridge_route_health{health="stalled"} == 1 unless ignoring (health, waits_for) mqbridge_route_stalled_seconds
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The route {{ $labels.route }} is stalled"
          description: "A plugin, a step or a replay does not finish. mqbridge status says which."
      - alert: MqbridgeRouteBlocked
        expr: mqbridge_route_stalled_seconds > 300 and ignoring (health, waits_for) mqbridge_route_health{health="stalled"} == 1
        labels: {severity: critical}
        annotations:
          summary: "A message of {{ $labels.route }} has not got through for five minutes ({{ $labels.waits_for }})"
          description: "mqbridge status names the message, the error and the remedy."
      - alert: MqbridgeRouteDeadLettering
        expr: mqbridge_route_health{health="dead_lettering"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The route {{ $labels.route }} keeps dead-lettering or rejecting its messages"
          description: "mqbridge status has the share, and mqbridge dlq list has the errors."
      - alert: MqbridgeRouteNeedsAttention
        # For each health that has no rule of its own.
        expr: >-
          mqbridge_route_health{health!~"failed|disconnected|paused|stalled|dead_lettering"} == 1
          and ignoring (health) mqbridge_route_needs_attention == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The route {{ $labels.route }} needs attention ({{ $labels.health }})"
          description: "mqbridge status has the reason."
      - alert: MqbridgeDeadLetters
        expr: increase(mqbridge_messages_settled_total{outcome="dead_lettered"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The route {{ $labels.route }} has dead-lettered messages"
          description: "Inspect them with mqbridge dlq list."
      - alert: MqbridgeDeadLetterStoreFilling
        expr: mqbridge_dead_letter_bytes / mqbridge_dead_letter_limit_bytes > 0.8
        labels: {severity: warning}
        annotations:
          summary: "The dead-letter store of {{ $labels.route }} is over 80 % full"
          description: "The route pauses when it is full. Replay or purge its dead letters."
      - alert: MqbridgeLagGrowing
        # A scrape lacks the lag if the source is slow to report it, which must not restart the 15 minutes.
        expr: >-
          (last_over_time(mqbridge_lag_messages[5m]) > 1000 and deriv(mqbridge_lag_messages[10m]) > 0)
          or (last_over_time(mqbridge_lag_bytes[5m]) > 1e6 and deriv(mqbridge_lag_bytes[10m]) > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The backlog of {{ $labels.route }} keeps growing"
          description: "The route is slower than its producers."
      - alert: MqbridgeNoLeaseHolder
        expr: min by (job, route) (mqbridge_route_health{health="standby"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No host runs the exclusive route {{ $labels.route }}"
          description: "Every host is on standby. mqbridge status shows the error of the coordinator."
      - alert: MqbridgeReloadFailed
        expr: mqbridge_last_reload_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The host {{ $labels.instance }} could not apply its route files"
          description: "It runs the previous routes, and might not start with these files. Its log has the errors."
