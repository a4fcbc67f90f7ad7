#!/usr/bin/env bash
# short.sh BUILD: the benchmarks that need no server, on small inputs. They check their results; their times fail nothing.
set -euo pipefail
build=$(realpath "${1:?usage: short.sh BUILD}")
cd "$(dirname "$0")"
"$build/bin/bench_engine"
"$build/bin/bench_boundary"
python3 -B csv_to_jsonl/bench.py "$build/bin/mqbridge" "$build/plugins" "$build/bin/floor_c_csv" 200000
python3 -B lines/bench.py "$build/bin/mqbridge" "$build/plugins" "$build/bin/floor_c_lines" 200000
