#!/bin/bash
# Installs ClickHouse into MQB_BROKER_CACHE, as the library of chDB, which contains the HTTP server. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

version=26.7.3-stable.1
sha256=c0d32b129e988f2b9a9a31c9141aecf5e1e2453f9a079efc4d36ab8e3f92b2ad
target=$MQB_BROKER_CACHE/clickhouse
[ "$(uname -m)" = x86_64 ] || exit 0 # elsewhere, the tests skip
[ "$(cat "$target.done" 2>/dev/null)" != "$version" ] || exit 0
cd "$here/../.."
# shellcheck source=packages/install.sh
. packages/install.sh
require_version Node.js 26 node --version
echo "dev: installing ClickHouse into $target"
packages/download.sh ClickHouse "$sha256" "$target.tgz" "npm:@chdb/lib-linux-x64-gnu@$version"
mkdir -p "$target"
tar -xzf "$target.tgz" -C "$target" --strip-components=1 package/libchdb.so
rm "$target.tgz"
echo "$version" >"$target.done"
