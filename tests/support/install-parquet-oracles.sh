#!/bin/bash
# Installs DuckDB and pyarrow for Debian's Python into MQB_BROKER_CACHE. Tests import them from tests/support/parquet_oracles.py.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"

packages=(duckdb==2.0.1 pyarrow==27.0.0)
target=$MQB_BROKER_CACHE/parquet-oracles
python=$(PATH=/usr/bin:$PATH command -v python3)
stamp="${packages[*]} $("$python" --version)"
[ "$(cat "$target.done" 2>/dev/null)" != "$stamp" ] || exit 0
echo "dev: installing ${packages[*]} into $target"
rm -rf "$target"
PIP_ROOT_USER_ACTION=ignore "$python" -m pip install --quiet --disable-pip-version-check --no-deps --only-binary :all: \
  --target "$target" "${packages[@]}" || die "cannot download ${packages[*]}"
echo "$stamp" >"$target.done"
