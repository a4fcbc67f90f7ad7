#!/bin/bash
# start-opensearch.sh DIR PORT: one OpenSearch node on 127.0.0.1, without a login. DIR/extra.conf holds settings in YAML.
# MQB_SEARCH_ENGINE  opensearch (default) or elasticsearch
# MQB_SEARCH_HEAP    heap, default 512m (give benchmarks 1g, which also enables the optimising compiler)
# MQB_SEARCH_JAVA    extra JVM options
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
engine=${MQB_SEARCH_ENGINE:-opensearch}
options=("-Xmx${MQB_SEARCH_HEAP:-512m}" -XX:+UseSerialGC -Xshare:auto -Dlog4j2.disableJmx=true)
[ -n "${MQB_SEARCH_HEAP:-}" ] || options+=(-XX:TieredStopAtLevel=1)
# shellcheck disable=SC2206 # meant to be split
options+=(${MQB_SEARCH_JAVA:-})

write_settings() { # HOME
  mkdir -p "$1"/{config,plugins,tmp}
  cat >"$1/config/node.yml" <<EOF
path.home: $1
network.host: 127.0.0.1
http.port: $PORT
transport.port: $(free_port)
discovery.type: single-node
cluster.routing.allocation.disk.threshold_enabled: false
indices.breaker.total.use_real_memory: false
EOF
  add_extra "$1/config/node.yml"
}

launch_jars() {
  local jars=$MQB_BROKER_CACHE/$engine
  need java
  [ -e "$jars/search-node.jar" ] || die "no jars in $jars: run ./dev setup"
  [ ! -e "$jars.jsa" ] || options+=("-XX:SharedArchiveFile=$jars.jsa")
  write_settings "$DIR"
  mkdir -p "$DIR/modules"
  launch java "${options[@]}" -cp "$jars/*" "-Djava.io.tmpdir=$DIR/tmp" SearchNode "$DIR/config/node.yml"
}

# The distribution of install-current-databases.sh, with only the modules that the tests use.
launch_distribution() {
  local prefix home
  prefix=$(realpath "$MQB_BROKER_CACHE/databases/opensearch")
  local distribution=$prefix/libexec/opensearch
  home=$(server_dir daemon)
  write_settings "$home"
  mv "$home"/config/{node,opensearch}.yml
  mkdir -p "$home"/{bin,lib,modules}
  cp -ru "$distribution"/modules/{reindex,transport-netty4} "$home/modules"
  cp "$distribution/config/log4j2.properties" "$home/config"
  chown -R --reference="$home" "$home"
  become daemon
  launch "${AS_USER[@]}" "$prefix/bin/java" "${options[@]}" -cp "$distribution/lib/*" "-javaagent:$distribution/agent/opensearch-agent.jar" \
    "-Djava.io.tmpdir=$home/tmp" "-Dopensearch.path.home=$home" "-Dopensearch.path.conf=$home/config" org.opensearch.bootstrap.OpenSearch
}

if [ "$engine ${MQB_SERVERS-}" = "opensearch current" ]; then launch_distribution; else launch_jars; fi
is_ready() { port_open "$PORT" && curl --fail --noproxy '*' --max-time 20 "http://127.0.0.1:$PORT/_cluster/health?wait_for_status=yellow&timeout=5s"; }
wait_ready "$RECOVERY_SECONDS" is_ready
echo "MQB_TEST_OPENSEARCH=http://127.0.0.1:$PORT" >"$DIR/env"
