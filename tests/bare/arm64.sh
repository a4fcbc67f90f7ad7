#!/usr/bin/env bash
# Cross-builds the host and the file plugin for arm64 in a bare Debian, without optimisation, and runs
# the quick start and some end-to-end tests under qemu. system.sh lists the requirements.
# CMAKE_BUILD_PARALLEL_LEVEL limits the number of compilers.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=system.sh
. tests/bare/system.sh
create_system ninja-build,tzdata,qemu-user-static
add_toolchain gcc-arm64 python

# The modification times are preserved, so that a system in MQB_BARE_KEEP rebuilds only what has changed.
mkdir -p "$system/source"
git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read --files-from=- | tar -x --no-same-owner -C "$system/source"

inside /source "export CI=1 CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}; $(
  cat <<'EOT'
. packages/install.sh
dpkg --add-architecture arm64
apt-get update -qq
packages=(binutils-aarch64-linux-gnu)
for requirement in $(wanted_packages run file | grep -e '-dev$'); do
  name=$(available_choice "$requirement")
  packages+=("$(available_choice "$name:arm64" || echo "$name")") # some header-only libraries have no architecture
done
apt-get install -yqq --no-install-recommends "${packages[@]}" >/dev/null
for name in libstdc++.so.6 libgcc_s.so.1; do # Debian's are too old
  cp --remove-destination /opt/mqbridge-toolchain/gcc-arm64/lib/gcc/*/*/"$name" /lib/aarch64-linux-gnu/
done
cmake --preset quick -DMQB_QUICK_START=OFF -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CROSSCOMPILING_EMULATOR=qemu-aarch64-static \
  -DCMAKE_C_COMPILER=aarch64-linux-gnu-gcc -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++ >/dev/null
cmake --build --preset quick
cmake --install build/quick/plugins/file --prefix /tmp/installed >/dev/null # runs the indexer under qemu
test -s /tmp/installed/lib/mqbridge/plugins/libmqb_file.json

# A wrapper instead of binfmt_misc, which would change the whole machine.
export MQB_BINARY=/usr/local/bin/mqbridge MQB_TEST_BUILD=/source/build/quick MQB_TEST_PLUGINS=/source/build/quick/plugins
printf '#!/bin/sh\nexec qemu-aarch64-static %s "$@"\n' "$MQB_TEST_BUILD/bin/mqbridge" >"$MQB_BINARY"
chmod +x "$MQB_BINARY"
MQB_TEST_DOCS=/source/docs PYTHONPATH=tests/bare:tests/support:tests/end-to-end:plugins/file/tests python3 -B -m unittest --verbose arm64_test \
  eval_test.Eval.test_decimals_agree_with_those_of_python \
  file_csv_output_test.CsvOutput.test_{observed_records,python_reads_what_was_sent}
EOT
)"
