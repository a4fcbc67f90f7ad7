#!/usr/bin/env bash
# explore.sh PROGRAM FOLDER…: runs a libFuzzer program for MQB_FUZZ_SECONDS (30), beginning with what is in the folders, which stay as they are. A
# finding is printed in base64. With MQB_FUZZ_SEED it tries the same inputs each time, so that what fails has changed; without, others.
set -uo pipefail
program=$1
shift
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/found"
find "$@" -type f | LC_ALL=C sort | paste -sd, >"$scratch/seeds"  # a folder is read in no certain order
options=(-max_total_time="${MQB_FUZZ_SECONDS:-30}" -max_len=4096 -rss_limit_mb=2048 -timeout=10 -print_final_stats=1 -verbosity=1)
as_is=()
if [[ -n ${MQB_FUZZ_SEED-} ]]; then
  options+=(-seed="$MQB_FUZZ_SEED")
  # What libFuzzer takes for new depends on addresses, too.
  if setarch -R true 2>/dev/null; then as_is=(setarch -R); fi
fi
"${as_is[@]}" "$program" "${options[@]}" -artifact_prefix="$scratch/" -seed_inputs="@$scratch/seeds" "$scratch/found" >"$scratch/log" 2>&1
answer=$?
tail -n 40 "$scratch/log"
for finding in "$scratch"/{crash,oom,timeout,leak}-*; do
  if [[ -f $finding ]]; then
    echo "the input, in base64:"
    base64 "$finding"
    ((answer)) || answer=1
  fi
done
exit "$answer"
