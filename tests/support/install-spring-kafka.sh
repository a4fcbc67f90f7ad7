#!/bin/bash
# install-spring-kafka.sh: fetches Spring Kafka into MQB_BROKER_CACHE, for the long tests. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=common.sh
. "$here/common.sh"

version=3.3.10
jars=$MQB_BROKER_CACHE/spring-kafka
[ ! -e "$jars-$version.done" ] || exit 0
need mvn
echo "dev: installing Spring Kafka into $jars"
rm -rf "$jars"
mvn -B -q -f "$here/spring-kafka-pom.xml" "-Dspring.version=$version" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$jars"
touch "$jars-$version.done"
