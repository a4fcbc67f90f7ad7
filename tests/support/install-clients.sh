#!/bin/bash
# install-clients.sh: installs the Python clients that Debian lacks into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
home=$MQB_BROKER_CACHE/clients
version=2.16.0
[ ! -d "$home/nats_py-$version.dist-info" ] || exit 0
echo "dev: installing nats-py into $home"
rm -rf "$home"
/usr/bin/python3 -m venv "$home/venv"
"$home/venv/bin/pip" install --quiet --disable-pip-version-check --target "$home" "nats-py==$version"
rm -r "$home/venv"
