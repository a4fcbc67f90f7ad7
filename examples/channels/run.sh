#!/usr/bin/env bash
# Connects routes through a channel, by request and reply, by publish and subscribe, and through a socket between processes.
#   examples/channels/run.sh [mqbridge | BUILD_DIR]    the default is build/release
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
program=${1-$here/../../build/release}
[[ ! -d $program ]] || program=$program/bin/mqbridge
[[ -x $program ]] || { echo "channels: $program was not found; run ./dev build first" >&2 && exit 1; }
program=$(realpath "$program")

SCRATCH=$(mktemp -d)
export SCRATCH
trap 'rm -r "$SCRATCH"' EXIT
cp "$here"/*.yaml "$here/orders.csv" "$SCRATCH"
cd "$SCRATCH"

echo "== one process: mqbridge run channel.yaml"
"$program" run channel.yaml --state-dir state
cat bills.jsonl
echo "== request and reply: mqbridge run questions.yaml"
"$program" run questions.yaml --state-dir state
head -n 2 answers.jsonl
[[ $(wc -l <answers.jsonl) -eq $(wc -l <bills.jsonl) ]]
echo "== publish and subscribe: mqbridge run subscribers.yaml"
"$program" run subscribers.yaml --state-dir state
cmp billed.jsonl bills.jsonl
cmp shipped.jsonl bills.jsonl
echo "== two processes: mqbridge run import.yaml & mqbridge run export.yaml"
"$program" run import.yaml --state-dir state-of-import &
importing=$!
"$program" run export.yaml --state-dir state-of-export
wait "$importing"
cmp imported.jsonl bills.jsonl
echo "== the same lines everywhere"
