#!/bin/bash
# start-moto.sh DIR PORT: moto, an in-memory emulator of AWS. After three calls, which create a key, it checks signatures.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
PATH=$PATH:$MQB_BROKER_CACHE/moto/bin
need moto_server
export INITIAL_NO_AUTH_ACTION_COUNT=3 AWS_EC2_METADATA_DISABLED=true
launch moto_server -H 127.0.0.1 -p "$PORT"
wait_ready 120 port_open "$PORT"
