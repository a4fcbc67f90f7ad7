#!/bin/bash
# start-azurite.sh DIR PORT: Azurite's Blob service, without telemetry. With DIR/server.pem, it uses TLS and accepts OAuth tokens.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$MQB_BROKER_CACHE/azurite/node_modules/.bin:$PATH
need azurite-blob
mkdir -p "$DIR/data"
secure=()
[ ! -e "$DIR/server.pem" ] || secure=(--cert "$DIR/server.pem" --key "$DIR/server.key" --oauth basic)
launch azurite-blob --disableTelemetry --skipApiVersionCheck --disableProductStyleUrl --location "$DIR/data" \
  --blobHost 127.0.0.1 --blobPort "$PORT" "${secure[@]}"
wait_ready "$RECOVERY_SECONDS" port_open "$PORT"
