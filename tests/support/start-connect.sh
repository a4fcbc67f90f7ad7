#!/bin/bash
# start-connect.sh DIR PORT: a standalone Kafka Connect worker with Debezium's connectors. DIR/extra.conf sets bootstrap.servers.
# MQB_CONNECT_JAVA  JVM options instead of those for a short test
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
"$(dirname "$0")/install-debezium.sh"
home=$MQB_BROKER_CACHE/debezium

cat >"$DIR/worker.properties" <<EOF
listeners=http://127.0.0.1:$PORT
plugin.path=$home/plugins
plugin.discovery=service_load
offset.storage.file.filename=$DIR/offsets
offset.flush.interval.ms=1000
key.converter=org.apache.kafka.connect.json.JsonConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
EOF
add_extra "$DIR/worker.properties"

read -ra options <<<"${MQB_CONNECT_JAVA:--Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC}"
launch java "${options[@]}" -Duser.timezone=UTC -cp "$home/logging/*:$home/worker/*:$home/file/*" \
  org.apache.kafka.connect.cli.ConnectStandalone "$DIR/worker.properties"
wait_ready "$RECOVERY_SECONDS" port_open "$PORT"
wait_ready "$RECOVERY_SECONDS" curl -fsS --noproxy '*' "http://127.0.0.1:$PORT/health"
