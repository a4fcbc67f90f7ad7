#!/bin/bash
# Lints and tests the built plugin, in the environment that `./dev ci bento` sets.
set -euo pipefail
cd "$(dirname "$0")"
# shellcheck source=plugins/bento/environment.sh
. ./environment.sh
gofmt -d . | diff /dev/null -
go vet .
go test -vet=off -ldflags="-s -w" . # its own vet would analyse every dependency again
../../tests/support/install-openssh.sh
../../tests/support/install-pulsar.sh
for test in runner routes guarantees; do
  /usr/bin/python3 -B "tests/${test}_test.py"
done
# The suite parses the large schema for each of its hundreds of wrong configurations.
MQB_PLUGIN_PATH=$MQB_TEST_PLUGINS "$MQB_BINARY" conformance "$MQB_TEST_PLUGINS/bento.plugin.json" --config tests/conformance.json --limit 180000
