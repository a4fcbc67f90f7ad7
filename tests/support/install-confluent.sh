#!/bin/bash
# install-confluent.sh: installs Confluent's Python client with its serializers into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
home=$MQB_BROKER_CACHE/confluent
[ ! -e "$home.done" ] || exit 0
echo "dev: installing Confluent's serializers into $home"
rm -rf "$home"
/usr/bin/python3 -m venv "$home/venv"
"$home/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check --target "$home/python" \
  'confluent-kafka[avro,protobuf]==2.16.2' fastavro==1.14.0 googleapis-common-protos==1.76.0 protobuf==7.37.1
rm -r "$home/venv"
touch "$home.done"
