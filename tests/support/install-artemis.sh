#!/bin/bash
# Installs ActiveMQ Artemis and the Qpid JMS client into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

artemis_version=2.40.0
qpid_version=2.7.0
artemis=$MQB_BROKER_CACHE/artemis
qpid=$MQB_BROKER_CACHE/qpid-jms
[ "$(cat "$artemis.done" 2>/dev/null)" != "$artemis_version $qpid_version" ] || exit 0
need mvn
echo "dev: installing Artemis into $artemis and Qpid JMS into $qpid"
rm -rf "$artemis" "$artemis.jsa" "$qpid"
mkdir -p "$artemis"
scratch=$(mktemp -d)
trap '"$here/stop.sh" "$scratch" clean' EXIT

export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
maven=(mvn -B -q -f "$here/qpid-jms-pom.xml" "-Dqpid.version=$qpid_version")
"${maven[@]}" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$qpid"
"${maven[@]}" dependency:copy "-Dartifact=org.apache.activemq:apache-artemis:$artemis_version:tar.gz:bin" -DoutputDirectory="$scratch"
tar -xzf "$scratch"/apache-artemis-*.tar.gz -C "$artemis" --strip-components=1 "apache-artemis-$artemis_version/lib"

# One run archives the loaded classes, which makes later starts cheaper.
MQB_ARTEMIS_JAVA="-XX:ArchiveClassesAtExit=$artemis.jsa" "$here/start-artemis.sh" "$scratch" "$(free_port)"
"$here/stop.sh" "$scratch"
echo "$artemis_version $qpid_version" >"$artemis.done"
