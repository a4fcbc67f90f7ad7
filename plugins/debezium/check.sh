#!/bin/bash
# Tests the plugin for ./dev ci debezium, which builds it and sets the environment. build.sh has compiled it with -Xlint -Werror.
set -euo pipefail
cd "$(dirname "$0")"

fetch_driver() { # NAME GROUP ARTIFACT VERSION
  local drivers=$MQB_TEST_PLUGINS/debezium/drivers
  mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy "-Dartifact=$2:$3:$4" -DoutputDirectory="$drivers"
  mv "$drivers/$3-$4.jar" "$drivers/$1.jar"
}

fetch_driver mysql com.mysql mysql-connector-j 9.1.0
fetch_driver oracle com.oracle.database.jdbc ojdbc11 23.26.1.0.0
fetch_driver db2 com.ibm.db2 jcc 11.5.0.0
../../tests/support/install-current-databases.sh
for test in tests/*_test.py; do MQB_SERVERS=current /usr/bin/python3 -B "$test"; done
