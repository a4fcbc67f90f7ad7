#!/usr/bin/env bash
# Appends a field to every growable struct of the ABI in a scratch copy, builds that host, and runs the plugins that were built against
# the frozen headers in it. Needs a finished build/release.
set -euo pipefail
tree=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

git -C "$tree" ls-files -co --exclude-standard -z | tar -C "$tree" --create --null --ignore-failed-read --files-from=- | tar -C "$work" -x
cd "$work"
growable=(owner receive settle send control store_entry apply consumer_table publisher_table store_table event host_table promises child
  promise create factory plugin needs support claim coordinator admin_host admin)
for name in "${growable[@]}"; do
  sed -i -E "/struct mqb_$name \{/,/^\}/ s/^\}/    uint64_t appended;\n}/" plugin-api/include/mqb/*.h
done
appended=$(cat plugin-api/include/mqb/*.h | grep -c 'uint64_t appended;')
((appended == ${#growable[@]})) || { echo "grown-abi: $appended of ${#growable[@]} structs were extended" >&2 && exit 1; }

# Initialisers that do not name the new field are expected here, so warnings are off.
cmake --preset quick -DMQB_QUICK_START=OFF -DMQB_PLUGINS= -DCMAKE_C_FLAGS=-w -DCMAKE_CXX_FLAGS=-w >/dev/null
cmake --build --preset quick >build.log || { cat build.log && exit 1; }

MQB_BINARY=$work/build/quick/bin/mqbridge MQB_TEST_BUILD=$work/build/quick MQB_TEST_PLUGINS=$tree/build/release/plugins \
  MQB_OLD_PLUGINS=$tree/build/release/tests/old-plugins/frozen PYTHONPATH=tests/support python3 tests/old-plugins/old_plugins_test.py
echo "grown-abi: the old plugins run in a host with $appended extended structs"
