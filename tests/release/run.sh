#!/usr/bin/env bash
# run.sh DIST [UNITTEST ARGUMENT…]: tests the tarball and the image that ./dev release wrote. Needs root; ./dev ci release installs the rest.
set -euo pipefail
top=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
MQB_DIST=$(realpath "$1")
export MQB_DIST MQB_SERVERS=current PYTHONPATH=$top/tests/support:$top/packaging/release
exec /usr/bin/python3 -B "$top/tests/release/release_test.py" -v "${@:2}"
