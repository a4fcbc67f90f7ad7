#!/bin/bash
# Installs conda-forge's newest Mosquitto and its client library into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

release=mosquitto=2.0.20
install_newest mosquitto "$release" micromamba create --quiet --yes --prefix "$MQB_BROKER_CACHE/mosquitto" --channel conda-forge "$release"
