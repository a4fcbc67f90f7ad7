#!/bin/bash
# Installs jq 1.8 from conda-forge into MQB_BROKER_CACHE. Debian 12 has 1.6, which rounds large integers.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

prefix=$MQB_BROKER_CACHE/jq
if [[ -e $prefix.done || $(jq --version 2>/dev/null) == jq-1.8* ]]; then exit 0; fi
if ! command -v micromamba >/dev/null; then
  [ -z "${CI-}" ] || die "needs micromamba, or jq 1.8 in the PATH"
  echo "dev: with neither micromamba nor jq 1.8 in the PATH, the comparisons with jq are skipped" >&2
  exit 0
fi
echo "dev: installing jq into $prefix"
rm -rf "$prefix"
micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge 'jq=1.8' >/dev/null
touch "$prefix.done"
