#!/bin/bash
# Installs the protocol test suites h2spec and Autobahn into MQB_BROKER_CACHE.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

h2spec=github.com/summerwind/h2spec/cmd/h2spec
h2spec_version=v2.2.1+incompatible
autobahn=autobahntestsuite==25.10.1
prefix=$MQB_BROKER_CACHE/suites
if [ "$(cat "$prefix.done" 2>/dev/null)" != "$h2spec_version $autobahn" ]; then
  command -v micromamba >/dev/null || die "needs micromamba"
  command -v go >/dev/null || die "needs go, to build h2spec"
  echo "dev: installing h2spec and Autobahn into $prefix"
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --channel conda-forge python=2.7 pip >/dev/null
  "$prefix/bin/pip" install --quiet --no-python-version-warning "$autobahn"
  mkdir "$prefix/h2spec"
  (cd "$prefix/h2spec" && go mod init suites && go get "$h2spec@$h2spec_version" && go build -o ../bin/h2spec "$h2spec")
  echo "$h2spec_version $autobahn" >"$prefix.done"
fi
