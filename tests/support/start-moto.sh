#!/bin/bash
# start-moto.sh DIR PORT: moto, an in-memory emulator of AWS. After three calls, which create a key, it checks signatures.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
python=$MQB_BROKER_CACHE/moto/bin/python
need "$python"
export INITIAL_NO_AUTH_ACTION_COUNT=3 AWS_EC2_METADATA_DISABLED=true
launch "$python" -I "$(dirname "$0")/locked_moto.py" -H 127.0.0.1 -p "$PORT"
wait_ready 120 port_open "$PORT"
