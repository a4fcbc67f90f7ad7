#!/bin/bash
# Installs Microsoft's Python client for Azure Service Bus into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
home=$MQB_BROKER_CACHE/service-bus-client
version=7.15.0
[ ! -d "$home/azure_servicebus-$version.dist-info" ] || exit 0
echo "dev: installing azure-servicebus into $home"
rm -rf "$home"
/usr/bin/python3 -m venv "$home/venv"
"$home/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check --target "$home" "azure-servicebus==$version"
rm -r "$home/venv"
