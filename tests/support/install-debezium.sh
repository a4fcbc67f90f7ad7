#!/bin/bash
# install-debezium.sh: fetches Kafka Connect and Debezium's connectors into MQB_BROKER_CACHE, for the long tests. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=common.sh
. "$here/common.sh"

home=$MQB_BROKER_CACHE/debezium
mkdir -p "$home"
exec 9>"$home/lock"
flock 9

fetch() { # DIRECTORY GROUP ARTIFACT VERSION
  local jars=$home/$1 stamp=$home/$3-$4.done
  [ ! -e "$stamp" ] || return 0
  need mvn
  echo "dev: installing $3 into $jars"
  rm -rf "$jars"
  MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" mvn -B -q -f "$here/debezium-pom.xml" "-Dfetch.group=$2" "-Dfetch.artifact=$3" \
    "-Dfetch.version=$4" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$jars"
  # A connector must use the worker's copies of these.
  if [[ $1 == */* ]]; then rm -f "$jars"/{connect-,kafka-clients,jackson-}*.jar; fi
  touch "$stamp"
}

fetch worker org.apache.kafka connect-runtime 4.1.1
fetch logging org.slf4j slf4j-simple 1.7.36
fetch legacy io.debezium debezium-core 2.7.4.Final
fetch mirror org.apache.kafka connect-mirror 4.1.1
fetch file org.apache.kafka connect-file 4.1.1
fetch plugins/postgres io.debezium debezium-connector-postgres 3.7.1.Final
fetch plugins/mariadb io.debezium debezium-connector-mariadb 3.7.1.Final
fetch plugins/mysql io.debezium debezium-connector-mysql 3.7.1.Final
fetch plugins/mongodb io.debezium debezium-connector-mongodb 3.4.0.Final
fetch plugins/jdbc io.debezium debezium-connector-jdbc 3.4.0.Final
fetch scanned/mongodb org.mongodb.kafka mongo-kafka-connect 2.0.1
