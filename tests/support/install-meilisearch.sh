#!/bin/bash
# Installs Meilisearch from conda-forge into MQB_BROKER_CACHE.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"

package=meilisearch=1.5.1
prefix=$MQB_BROKER_CACHE/meilisearch
if [ "$(cat "$prefix.done" 2>/dev/null)" != "$package" ]; then
  command -v micromamba >/dev/null || die "needs micromamba"
  echo "dev: installing $package into $prefix"
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --channel conda-forge "$package" >/dev/null
  echo "$package" >"$prefix.done"
fi
