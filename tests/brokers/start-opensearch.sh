#!/bin/bash
# start-opensearch.sh DIR PORT: one OpenSearch node on 127.0.0.1, without a login. DIR/extra.conf holds settings in YAML.
# MQB_SEARCH_ENGINE  opensearch (default) or elasticsearch
# MQB_SEARCH_HEAP    heap, default 512m (give benchmarks 1g, which also enables the optimising compiler)
# MQB_SEARCH_JAVA    extra JVM options
set -euo pipefail
# shellcheck source=tests/brokers/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
need java
jars=$MQB_BROKER_CACHE/${MQB_SEARCH_ENGINE:-opensearch}
[ -e "$jars/search-node.jar" ] || die "no jars in $jars: run ./dev setup"
mkdir -p "$DIR"/{config,modules,plugins,tmp}

settings=$DIR/node.yml
cat >"$settings" <<EOF
path.home: $DIR
network.host: 127.0.0.1
http.port: $PORT
transport.port: $(free_port)
discovery.type: single-node
cluster.routing.allocation.disk.threshold_enabled: false
indices.breaker.total.use_real_memory: false
EOF
add_extra "$settings"

java=(java "-Xmx${MQB_SEARCH_HEAP:-512m}" -XX:+UseSerialGC -Xshare:auto -cp "$jars/*" "-Djava.io.tmpdir=$DIR/tmp" -Dlog4j2.disableJmx=true)
[ -n "${MQB_SEARCH_HEAP:-}" ] || java+=(-XX:TieredStopAtLevel=1)
[ ! -e "$jars.jsa" ] || java+=("-XX:SharedArchiveFile=$jars.jsa")
# shellcheck disable=SC2206 # meant to be split
java+=(${MQB_SEARCH_JAVA:-})

is_ready() { port_open "$PORT" && curl --fail --noproxy '*' --max-time 20 "http://127.0.0.1:$PORT/_cluster/health?wait_for_status=yellow&timeout=5s"; }
launch "${java[@]}" SearchNode "$settings"
wait_ready "$RECOVERY_SECONDS" is_ready
echo "MQB_TEST_OPENSEARCH=http://127.0.0.1:$PORT" >"$DIR/env"
