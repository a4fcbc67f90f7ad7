#!/bin/bash
# Installs a Pulsar broker and Apache's Python client into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

broker_version=4.0.7
client_version=3.13.0
home=$MQB_BROKER_CACHE/pulsar
[ "$(cat "$home/done" 2>/dev/null)" != "$broker_version $client_version" ] || exit 0
need mvn
echo "dev: installing Pulsar into $home"
rm -rf "$home"
export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
mvn -B -q -f "$here/pulsar-pom.xml" "-Dpulsar.version=$broker_version" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$home/lib"
/usr/bin/python3 -m venv "$home/venv"
"$home/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check --target "$home/client" "pulsar-client==$client_version"
rm -r "$home/venv"
echo "$broker_version $client_version" >"$home/done"
