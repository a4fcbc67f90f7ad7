#!/bin/bash
# Installs PostgreSQL 18, MySQL 8.4, Valkey and OpenSearch 3 from conda-forge, and links them as MQB_BROKER_CACHE/databases/NAME.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

# Root starts a database as another user, who cannot enter root's home directory.
root=$MQB_BROKER_CACHE/databases
if [ "$(id -u)" = 0 ] && [ ! -d "$root/" ]; then
  mkdir -p /var/cache/mqbridge-test-databases "$MQB_BROKER_CACHE"
  ln -sfn /var/cache/mqbridge-test-databases "$root"
fi
mkdir -p "$root"
root=$(realpath "$root")

install_server() { # NAME PACKAGE
  [ "$(cat "$root/$1.done" 2>/dev/null)" != "$2" ] || return 0
  command -v micromamba >/dev/null || die "needs micromamba"
  echo "dev: installing $2 into $root/$1"
  rm -rf "${root:?}/$1"
  micromamba create --quiet --yes --prefix "$root/$1" --channel conda-forge "$2" >/dev/null
  echo "$2" >"$root/$1.done"
}

install_server postgres postgresql=18
install_server mysql mysql-server=8.4
install_server valkey valkey-server=9
install_server opensearch opensearch=3.5
