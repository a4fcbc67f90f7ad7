#!/usr/bin/env bash
# Fills native/ and lib/ for `npm pack`. MQB_BUILD_DIR names a build that already has the module.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
build=${MQB_BUILD_DIR-}
if [[ -z $build ]]; then
  build=$PWD/../../build/node
  (cd ../.. && cmake --preset release -B "$build" -DMQB_BUILD_TESTS=OFF -DMQB_BINDINGS=node '-DMQB_PLUGINS=file;memory' >/dev/null)
  cmake --build "$build" --target mqbridge_node
fi
rm -rf lib native
cmake --install "$build" --component node --prefix "$PWD" >/dev/null
[[ -x node_modules/.bin/tsc ]] || npm ci --no-audit --no-fund --no-dry-run
node_modules/.bin/tsc
