#!/bin/bash
# install-opensearch.sh [elasticsearch]: installs OpenSearch, or Elasticsearch, into MQB_BROKER_CACHE. Running it again is cheap.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/common.sh
. "$here/common.sh"

engine=${1:-opensearch}
case $engine in
  opensearch) version=2.19.6 log4j=2.25.4 reindex=index.reindex ;;
  elasticsearch) version=7.17.28 log4j=2.17.1 reindex=reindex ;;
  *) die "usage: install-opensearch.sh [elasticsearch]" ;;
esac
jars=$MQB_BROKER_CACHE/$engine
mkdir -p "$MQB_BROKER_CACHE"
exec 9>"$jars.lock"
flock 9
[ "$(cat "$jars.done" 2>/dev/null)" != "$version" ] || exit 0
need mvn
need javac
echo "dev: installing $engine $version into $jars"
rm -rf "$jars" "$jars.jsa"
scratch=$(mktemp -d)
trap '"$here/stop.sh" "$scratch" clean' EXIT

export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
mvn -B -q -f "$here/search-pom.xml" "-Dengine=$engine" "-Dengine.version=$version" "-Dengine.log4j=$log4j" \
  dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$jars"
sed "s/org\.opensearch/org.$engine/; s/index\.reindex/$reindex/" "$here/SearchNode.java" >"$scratch/SearchNode.java"
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$jars/*" "$scratch/SearchNode.java"
jar cf "$jars/search-node.jar" -C "$scratch" SearchNode.class

# One run archives the loaded classes, which makes later starts cheaper.
MQB_SERVERS='' MQB_SEARCH_ENGINE=$engine MQB_SEARCH_JAVA="-XX:ArchiveClassesAtExit=$jars.jsa" "$here/start-opensearch.sh" "$scratch" "$(free_port)"
"$here/stop.sh" "$scratch"
echo "$version" >"$jars.done"
