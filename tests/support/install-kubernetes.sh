#!/bin/bash
# Installs kube-apiserver and Helm into MQB_BROKER_CACHE.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"

packages=(kubernetes-server=1.34 kubernetes-helm=4)
prefix=$MQB_BROKER_CACHE/kubernetes
if [ "$(cat "$prefix.done" 2>/dev/null)" != "${packages[*]}" ]; then
  command -v micromamba >/dev/null || die "needs micromamba"
  echo "dev: installing ${packages[*]} into $prefix"
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --channel conda-forge "${packages[@]}" >/dev/null
  echo "${packages[*]}" >"$prefix.done"
fi
