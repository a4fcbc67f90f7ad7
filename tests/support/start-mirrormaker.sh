#!/bin/bash
# start-mirrormaker.sh DIR PORT: MirrorMaker 2 with the properties in DIR/extra.conf. It opens no port.
# MQB_CONNECT_JAVA  JVM options instead of those for a short test
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
"$(dirname "$0")/install-debezium.sh"
home=$MQB_BROKER_CACHE/debezium

printf '%s\n' {,{checkpoints,heartbeats,offset-syncs}.topic.,{offset,status,config}.storage.}replication.factor=1 \
  {offset,status}.storage.partitions=2 plugin.discovery=service_load offset.flush.interval.ms=1000 \
  emit.{heartbeats,checkpoints}.enabled=false sync.topic.acls.enabled=false >"$DIR/mm2.properties"
add_extra "$DIR/mm2.properties"

read -ra options <<<"${MQB_CONNECT_JAVA:--Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC}"
launch java "${options[@]}" -cp "$home/logging/*:$home/mirror/*" org.apache.kafka.connect.mirror.MirrorMaker "$DIR/mm2.properties"
wait_ready "$RECOVERY_SECONDS" grep -q 'replicating .* topic-partitions' "$DIR/log"
