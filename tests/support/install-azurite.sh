#!/bin/bash
# Installs Microsoft's storage emulator and its Python client for blobs into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

server=3.37.0
# The client's other dependencies are Debian's, because newer ones would break boto3 and pymongo in the same process.
client=(azure-storage-blob==12.26.0 azure-core==1.41.0 isodate==0.7.2 typing-extensions==4.16.0)
target=$MQB_BROKER_CACHE/azurite
cd "$here/../.."
# shellcheck source=packages/install.sh
. packages/install.sh
require_version Node.js 26 node --version
[ "$(cat "$target/done" 2>/dev/null)" != "$server ${client[*]}" ] || exit 0
echo "dev: installing Azurite into $target"
rm -rf "$target"
mkdir -p "$target"
npm install --prefix "$target" --loglevel error --ignore-scripts --no-audit --no-fund --no-update-notifier "azurite@$server"
/usr/bin/python3 -m venv "$target/venv"
"$target/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check --target "$target/client" --no-deps "${client[@]}"
rm -r "$target/venv"
echo "$server ${client[*]}" >"$target/done"
