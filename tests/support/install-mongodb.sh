#!/bin/bash
# install-mongodb.sh: brings mongod, which Debian does not have, from conda-forge into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

prefix=$MONGODB_PREFIX
version=8.3
[ "${MQB_SERVERS-}" != oldest ] || version=4.2
if [ -e "$prefix.done" ] || { [ "${MQB_SERVERS-}" != oldest ] && command -v mongod >/dev/null; }; then exit 0; fi
if ! command -v micromamba >/dev/null; then
  [ -z "${CI-}" ] || die "needs micromamba, or a mongod in the PATH"
  echo "dev: with neither micromamba nor mongod in the PATH, the tests of MongoDB are skipped" >&2
  exit 0
fi
echo "dev: installing MongoDB into $prefix"
rm -rf "$prefix"
micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "mongodb=$version" >/dev/null
touch "$prefix.done"
