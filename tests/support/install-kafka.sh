#!/bin/bash
# install-kafka.sh: brings the jars of a Kafka broker, which Debian does not have, into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=common.sh
. "$here/common.sh"

jars=$KAFKA_JARS
stamp=$jars.done
if [ -e "$stamp" ] && [ -d "$jars" ]; then exit 0; fi
need mvn
echo "dev: installing Kafka into $jars"
rm -rf "$jars" "$jars.jsa"
mkdir -p "$MQB_BROKER_CACHE"
mvn -B -q -f "$here/kafka-pom.xml" "-Dkafka.version=$KAFKA_VERSION" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$jars"
# One run archives the loaded classes: later starts take half the time.
scratch=$(mktemp -d)
MQB_KAFKA_JAVA="-XX:ArchiveClassesAtExit=$jars.jsa" "$here/start-kafka.sh" "$scratch" "$(free_port)"
"$here/stop.sh" "$scratch" clean
touch "$stamp"
