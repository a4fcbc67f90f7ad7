#!/usr/bin/env bash
# check.sh MQBRIDGE: lints and builds the plugin, and runs the conformance suite on it.
set -euo pipefail
mqbridge=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")"
cargo fmt --check
cargo clippy --quiet --offline -- --deny warnings
cargo build --quiet --offline --release
"$mqbridge" conformance target/release/libmqb_shelf.so --config conformance.json
