#!/bin/bash
# start-mosquitto.sh DIR PORT: Mosquitto (MQTT 3.1, 3.1.1 and 5) with persistence, saved when it is stopped.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:/usr/sbin
if uses_newest mosquitto; then PATH=$MQB_BROKER_CACHE/mosquitto/sbin:$PATH; fi
need mosquitto
mkdir -p "$DIR/data"
# Started by root, Mosquitto switches to the user named here; root keeps DIR simple.
cat >"$DIR/mosquitto.conf" <<EOF
listener $PORT 127.0.0.1
allow_anonymous true
user root
persistence true
persistence_location $DIR/data/
max_queued_messages 0
log_dest stdout
EOF
add_extra "$DIR/mosquitto.conf"
launch mosquitto -c "$DIR/mosquitto.conf"
wait_ready "$RECOVERY_SECONDS" port_open "$PORT"
echo "MQB_TEST_MQTT=127.0.0.1:$PORT" >"$DIR/env"
