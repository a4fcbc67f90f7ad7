#!/bin/bash
# Builds the newest NATS server from its Go module into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

release=github.com/nats-io/nats-server/v2@v2.15.4
export CGO_ENABLED=0 GOBIN=$MQB_BROKER_CACHE/nats/bin
install_newest nats "$release" go install -ldflags='-s -w' "$release"
