#!/usr/bin/env bash
# Builds the benchmarks in build/bench and runs them; prints ratios against a floor measured in the same run.
set -euo pipefail
cd "$(dirname "$0")/.."
python=/usr/bin/python3 # the clients are Debian's packages
cmake --preset release -B build/bench -DMQB_BUILD_BENCH=ON -DMQB_BUILD_TESTS=OFF >/dev/null
cmake --build build/bench
if [[ ${1-} == --peers ]]; then
  peers=${2:?usage: ./dev bench --peers DIR [OPTION...]; bench/peers/bench.py --help lists the options}
  (($# == 2)) || exec "$python" bench/peers/bench.py build/bench/bin "${@:2}"
  export MQB_BENCH_RESULTS=$PWD/build/bench/results.jsonl
  rm -f "$MQB_BENCH_RESULTS"
  status=0
  "$python" bench/peers/bench.py build/bench/bin "$peers" || status=$?
  "$python" bench/report/generate.py "$MQB_BENCH_RESULTS"
  exit "$status"
fi
build/bench/bin/bench_engine
build/bench/bin/bench_boundary
build/bench/bin/bench_expressions
build/bench/bin/bench_templates
build/bench/bin/bench_order_by "${1:-1000000}"
"$python" bench/ipc/bench.py build/bench/bin/mqbridge build/bench/plugins build/bench/bin/floor_b_ipc # MQB_BENCH_PEER: the peer beside it
"$python" bench/csv_to_jsonl/bench.py build/bench/bin/mqbridge build/bench/plugins build/bench/bin/floor_c_csv "${1:-1000000}"
"$python" bench/lines/bench.py build/bench/bin/mqbridge build/bench/plugins build/bench/bin/floor_c_lines "${1:-1000000}"
"$python" bench/compressed_lines/bench.py build/bench/bin/mqbridge build/bench/plugins "${1:-1000000}"
"$python" bench/inbox/bench.py build/bench/bin/mqbridge build/bench/plugins
"$python" bench/simple_bases/bench.py build/bench/bin/mqbridge build/bench/plugins
"$python" bench/stores/bench.py build/bench/bin/mqbridge build/bench/plugins build/bench/bin/floor_store "${1:-1000000}"
"$python" bench/command/bench.py build/bench/bin/mqbridge
"$python" bench/disk_buffer/bench.py build/bench/bin/mqbridge
"$python" bench/shared_state/bench.py build/bench/bin/mqbridge
"$python" bench/metrics/bench.py build/bench/bin/mqbridge
"$python" bench/isolation/bench.py build/bench/bin/mqbridge
"$python" bench/many_routes/bench.py build/bench/bin
"$python" bench/repeated_routes.py build/bench
"$python" bench/parallel_steps/bench.py build/bench/bin/mqbridge
"$python" bench/brokers/bench.py build/bench/bin
"$python" bench/amqp1/bench.py build/bench/bin/mqbridge
"$python" bench/ordered/bench.py build/bench/bin/mqbridge
"$python" bench/http/bench.py build/bench/bin/mqbridge # MQB_BENCH_PEERS: a directory with mq-bridge-app and bento
"$python" bench/sinks/bench.py build/bench/bin/mqbridge
"$python" bench/formats/bench.py build/bench/bin/mqbridge
"$python" bench/typed/bench.py build/bench/bin/mqbridge avro xml
"$python" bench/databases/bench.py build/bench/bin/mqbridge
"$python" bench/debezium/bench.py build/bench/bin/mqbridge
"$python" bench/mirror/bench.py build/bench/bin/mqbridge
"$python" bench/verify/bench.py build/bench/bin/mqbridge
"$python" bench/exactly_once/bench.py build/bench/bin/mqbridge
"$python" bench/associations/bench.py build/bench/bin/mqbridge
