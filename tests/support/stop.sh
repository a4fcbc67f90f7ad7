#!/bin/bash
# stop.sh DIR [kill|clean]: end what a start script left running in DIR.
#   (nothing)  TERM, then KILL after 20 s
#   kill       KILL at once, for crash tests; the data stays
#   clean      as with nothing, then remove DIR and its data
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

DIR=${1:?usage: stop.sh DIR [kill|clean]}
how=${2:-}
signal=TERM
[ "$how" != kill ] || signal=KILL

# A killed server holds its ports until its last thread is gone, so a zombie
# leader with threads left still counts as alive.
alive() {
  [ "$(start_ticks "$1")" = "$2" ] || return 1
  local threads=("/proc/$1/task/"*)
  [ ${#threads[@]} -gt 1 ] || ! grep -q '^State:.Z' "/proc/$1/status" 2>/dev/null
}

# end_process PID TICKS
end_process() {
  alive "$1" "$2" || return 0
  kill -$signal "$1" 2>/dev/null || true
  for _ in $(seq 200); do
    alive "$1" "$2" || break
    sleep 0.1
  done
  if alive "$1" "$2"; then
    echo "stop.sh: pid $1 ignored $signal, killing it" >&2
    kill -KILL "$1" 2>/dev/null || true
  fi
  # What launch started leads a process group; end what is left of it.
  kill -KILL -- "-$1" 2>/dev/null || true
}

if [ -s "$DIR/pid" ]; then
  while read -r pid ticks; do
    end_process "$pid" "$ticks"
  done < <(paste -d' ' "$DIR/pid" "$DIR/pid.ticks")
  rm -f "$DIR/pid" "$DIR/pid.ticks"
fi
if [ "$how" = clean ]; then
  rm -rf "$DIR"
fi
