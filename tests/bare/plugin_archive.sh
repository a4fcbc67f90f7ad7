#!/usr/bin/env bash
# plugin_archive.sh PREFIX: builds the archive of the Gearman example against the installation in PREFIX. An ordinary user then installs
# it in a bare Debian without libgearman, and sends jobs through a server of this machine. system.sh lists the requirements.
set -euo pipefail
prefix=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=system.sh
. tests/bare/system.sh
create_system tzdata
work=$(mktemp -d "$system/tmp/work.XXXXXX")
chmod 755 "$work"

cmake -S examples/gearman-plugin -B "$work/build" -G Ninja -DCMAKE_PREFIX_PATH="$prefix" -DMQBRIDGE_EXECUTABLE="$prefix/bin/mqbridge" >/dev/null
cmake --build "$work/build" --target archive
mv "$work"/build/mqbridge-plugin-gearman-* "$work"
rm -r "$work/build"

# The host gets its own libraries and GCC's runtime, as from its packages, and nothing else.
host_files=(bin/mqbridge lib/mqbridge/plugins/libmqb_file.so)
(cd "$prefix" && cp --parents "${host_files[@]}" "$system/usr/local")
(cd "$prefix" && ldd "${host_files[@]}") | awk '$2 == "=>" && $1 !~ /^lib(c|m|dl|rt|pthread)\.so/ { print $3 }' | sort -u |
  xargs cp -L -t "$system/usr/local/lib"
inside / 'ldconfig && ! ldconfig -p | grep gearman && { id user || useradd --create-home user; } >/dev/null 2>&1'

port=$(PYTHONPATH=tests/support python3 -B -c 'import servers; print(servers.free_port())')
gearmand --listen=127.0.0.1 --port="$port" --log-file=none --pid-file="$work/gearmand.pid" &
server=$!

cat >"$work/routes.yaml" <<EOT
required_plugins:
  gearman: {version: ">=0.1"}
routes:
  jobs:
    input: {gearman: {url: "127.0.0.1:$port"}}
    output: {file: {path: out.txt}}
EOT
cat >"$work/user.sh" <<EOT
cd "\$(mktemp -d)"
export MQB_STATE_DIR=\$PWD/state
mqbridge plugins install ${work#"$system"}/mqbridge-plugin-gearman-*.tar.gz
mqbridge plugins | grep 'gearman .* tested against a real server'
seq 1000 >in.txt
mqbridge transfer in.txt 'gearman://127.0.0.1:$port?function=jobs'
mqbridge run ${work#"$system"}/routes.yaml --drain
sort -n out.txt | cmp - in.txt
EOT
status=0
inside / "timeout 600 runuser -u user -- bash -eu -o pipefail ${work#"$system"}/user.sh" || status=$?
kill "$server"
((status == 0)) || exit "$status"
echo "plugin archive: passed"
