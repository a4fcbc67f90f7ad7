#!/usr/bin/env bash
# service.sh [BUILD]: boots a bare Debian in systemd-nspawn with a private network, and tests packaging/mqbridge.service with the program
# of a build directory. system.sh lists the requirements; the suite must be the one that built the program.
set -euo pipefail
build=$(realpath "${1-$(dirname "${BASH_SOURCE[0]}")/../../build/release}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=system.sh
. tests/bare/system.sh
create_system systemd,systemd-sysv,dbus

# Installing systemd-container could upgrade this machine's systemd, so it is only unpacked.
tools=$system/opt/nspawn
if [[ ! -x $tools/usr/bin/systemd-nspawn ]]; then
  mkdir -p "$tools"
  (cd "$tools" && apt-get download -qq systemd-container libsystemd-shared)
  for package in "$tools"/*.deb; do dpkg -x "$package" "$tools"; done
fi

install "$build/bin/mqbridge" "$system/usr/local/bin/"
install -D -p -m 644 -t "$system/usr/local/lib/mqbridge/plugins" "$build"/plugins/libmqb_{file,http}.{so,json}
ldd "$build/bin/mqbridge" "$build"/plugins/libmqb_{file,http}.so | awk '$2 == "=>" { print $3 }' | while read -r library; do
  [[ -e $system$library ]] || install -D "$library" "$system$library"
done
install -m 644 packaging/mqbridge.service "$system/etc/systemd/system/"
install packaging/debian/postinst tests/bare/service_probe.sh tests/fuzz/corpus/env_file/syntax "$system/root/"
cat >"$system/etc/systemd/system/probe.service" <<'EOT'
[Unit]
Wants=dbus.service
SuccessAction=exit
FailureAction=exit
[Service]
Type=oneshot
ExecStart=/root/service_probe.sh
StandardOutput=truncate:/root/probe.log
EOT

: >"$system/root/probe.log"
libraries=("$tools"/usr/lib/*/systemd)
LD_LIBRARY_PATH=${libraries[0]} timeout 600 "$tools/usr/bin/systemd-nspawn" -q -D "$system" --register=no --keep-unit --private-network \
  --link-journal=no --console=read-only -b -- systemd.unit=probe.service </dev/null >"$system/root/console.log" || tail "$system/root/console.log"
cat "$system/root/probe.log"
grep -qx 'service: passed' "$system/root/probe.log"
