#!/bin/bash
# Fetches IBM's Java client from Maven into MQB_BROKER_CACHE. It is under IBM's terms: only tests use it, and no package contains it.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

# The oracle calls internal classes, so the version is pinned.
artifacts=(com.ibm.mq:com.ibm.mq.allclient:9.4.5.0 javax.jms:javax.jms-api:2.0.1 org.json:json:20250517)
home=$MQB_BROKER_CACHE/ibm-oracle
[ "$(cat "$home.done" 2>/dev/null)" != "${artifacts[*]}" ] || exit 0
need mvn
echo "dev: installing IBM's Java client into $home"
rm -rf "$home"
mkdir -p "$home"
cd "$home"
for artifact in "${artifacts[@]}"; do
  MAVEN_OPTS="${MAVEN_OPTS-} -XX:TieredStopAtLevel=1" mvn -B -q dependency:copy "-Dartifact=$artifact" -DoutputDirectory=.
done
echo "${artifacts[*]}" >"$home.done"
