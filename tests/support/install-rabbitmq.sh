#!/bin/bash
# Installs conda-forge's newest RabbitMQ into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

release=rabbitmq-server=4.2.5
install_newest rabbitmq "$release" micromamba create --quiet --yes --prefix "$MQB_BROKER_CACHE/rabbitmq" --channel conda-forge "$release"
