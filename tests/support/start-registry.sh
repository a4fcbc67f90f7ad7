#!/bin/bash
# start-registry.sh DIR PORT: Apicurio Registry, in memory. Its Confluent API is at /apis/ccompat/v6.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
"$(dirname "$0")/install-registry.sh"
launch java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -Dquarkus.http.host=127.0.0.1 "-Dquarkus.http.port=$PORT" \
  -jar "$MQB_BROKER_CACHE"/registry/*-runner.jar
wait_ready 120 curl -fsS --noproxy '*' "http://127.0.0.1:$PORT/apis/ccompat/v6/subjects"
