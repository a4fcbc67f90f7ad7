#!/bin/bash
# start-nats.sh DIR PORT: NATS server with JetStream on disk.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:/usr/sbin
if uses_newest nats; then PATH=$MQB_BROKER_CACHE/nats/bin:$PATH; fi
need nats-server
monitor_port=$(free_port)
cat >"$DIR/nats.conf" <<EOF
host: 127.0.0.1
port: $PORT
http: "127.0.0.1:$monitor_port"
jetstream {
  store_dir: "$DIR/data"
  max_memory_store: 256MB
  max_file_store: 1000GB
}
EOF
add_extra "$DIR/nats.conf"
launch nats-server -c "$DIR/nats.conf"
wait_ready "$RECOVERY_SECONDS" curl -fsS "http://127.0.0.1:$monitor_port/healthz"
{
  echo "MQB_TEST_NATS=nats://127.0.0.1:$PORT"
  echo "MQB_TEST_NATS_MONITOR=http://127.0.0.1:$monitor_port"
} >"$DIR/env"
