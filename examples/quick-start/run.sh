#!/usr/bin/env bash
# The quick start: runs one route in a temporary directory and shows the results.
#   examples/quick-start/run.sh [mqbridge | BUILD_DIR]    the default is build/release
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
program=${1-$here/../../build/release}
[[ ! -d $program ]] || program=$program/bin/mqbridge
[[ -x $program ]] || { echo "quick-start: $program was not found; run ./dev build first" >&2 && exit 1; }
program=$(realpath "$program")

scratch=$(mktemp -d)
cp "$here/routes.yaml" "$here/orders.csv" "$scratch"
cd "$scratch"
export MQB_STATE_DIR=$scratch/state

echo "== the route ($here/routes.yaml)"
cat routes.yaml
echo "== the input (orders.csv)"
cat orders.csv
echo "== mqbridge check routes.yaml"
"$program" check routes.yaml
echo "== mqbridge run routes.yaml"
"$program" run routes.yaml --summary ledger.json || (($? == 3)) # the exit code after a dead letter
echo "== the output ($scratch/orders.jsonl)"
cat orders.jsonl
echo "== the message counts as JSON ($scratch/ledger.json)"
cat ledger.json
echo "== the row that the output rejected: mqbridge dlq list --state-dir $MQB_STATE_DIR"
"$program" dlq list
echo "== its details: mqbridge dlq show 1 --state-dir $MQB_STATE_DIR"
"$program" dlq show 1
