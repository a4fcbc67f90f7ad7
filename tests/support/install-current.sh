#!/bin/bash
# Installs current releases of the servers, and of Mosquitto's client library, into MQB_BROKER_CACHE. Tests use them with MQB_SERVERS=current.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

packages=(rabbitmq-server=4.2 mosquitto=2.0.20)
nats=github.com/nats-io/nats-server/v2@v2.11.9
prefix=$MQB_BROKER_CACHE/current
if [ "$(cat "$prefix.done" 2>/dev/null)" != "${packages[*]} $nats" ]; then
  command -v micromamba >/dev/null || die "needs micromamba"
  command -v go >/dev/null || die "needs go, to build nats-server"
  echo "dev: installing ${packages[*]} into $prefix"
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --channel conda-forge "${packages[@]}" >/dev/null
  GOBIN=$prefix/bin go install "$nats"
  echo "${packages[*]} $nats" >"$prefix.done"
fi
MQB_SERVERS=current "$here/install-kafka.sh"
"$here/install-current-databases.sh"
