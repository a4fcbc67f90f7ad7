#!/usr/bin/env bash
# Runs commands in a bare Debian that has only git and the toolchain, on a clone of this repository's HEAD whose path contains a space.
#
#   tests/bare/run.sh                       ./dev run, then ./dev test
#   tests/bare/run.sh './dev run a.yaml'    each argument is one command line, run at the top of the clone
#
# system.sh lists the requirements and settings.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
(($#)) || set -- './dev run' './dev test'
. tests/bare/system.sh
create_system git
add_toolchain gcc python node

clone="/root/my work/mqbridge"
rm -rf "$system/root/mqbridge.git" "$system$clone"
git clone --quiet --bare --no-hardlinks . "$system/root/mqbridge.git"
inside /root "git clone --quiet file:///root/mqbridge.git '$clone'"

for line in "$@"; do
  echo "== bare $suite: $line"
  started=$SECONDS
  inside "$clone" "$line"
  echo "== passed after $((SECONDS - started)) s: $line"
done
