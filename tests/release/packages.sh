#!/usr/bin/env bash
# packages.sh DIST [TEST ARGUMENT…]: installs the wheel and the npm tarball in a bare Debian system and runs packages_test.py on them.
set -euo pipefail
dist=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tests/bare/system.sh
. tests/bare/system.sh

create_system tzdata
add_toolchain python node
rm -rf "$system/app"
mkdir "$system/app"
cp "$dist"/*.whl "$dist"/*.tgz tests/release/packages_app.* "$system/app/"
python3 -m pip download --quiet --only-binary :all: --dest "$system/app" psycopg2-binary
inside /app 'if command -v cc gcc g++ clang; then exit 1; fi
  python3 -m venv venv
  venv/bin/pip install --quiet --no-index ./*.whl
  echo {} >package.json
  npm install --offline --ignore-scripts --no-audit --no-fund --no-update-notifier ./*.tgz'

export system
export -f inside
PYTHONPATH=tests/support /usr/bin/python3 -B tests/release/packages_test.py "${@:2}"
