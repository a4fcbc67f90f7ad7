#!/bin/bash
# start-meilisearch.sh DIR PORT: Meilisearch without telemetry. MEILI_MASTER_KEY sets its key.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
launch env --chdir="$DIR" "$MQB_BROKER_CACHE/meilisearch/bin/meilisearch" --no-analytics --http-addr "127.0.0.1:$PORT" --db-path data \
  --max-indexing-memory 128MiB
wait_ready "$RECOVERY_SECONDS" curl -fsS "http://127.0.0.1:$PORT/health"
