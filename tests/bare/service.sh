#!/usr/bin/env bash
# service.sh [DIRECTORY]: boots a bare Debian in systemd-nspawn with a private network, installs the Debian package of ./dev package or
# ./dev release, and tests its service. system.sh lists the requirements; the suite must be the one that built the package.
set -euo pipefail
packages=$(realpath "${1-$(dirname "${BASH_SOURCE[0]}")/../../build/packages}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=system.sh
. tests/bare/system.sh
compgen -G "$packages/mqbridge_*.deb" >/dev/null || { echo "tests/bare: $packages has no package; run ./dev package" >&2 && exit 1; }
create_system systemd,systemd-sysv,dbus
cp "$packages"/mqbridge_*.deb "$system/root/mqbridge.deb"
cp "$packages"/mqbridge-plugin-http_*.deb "$system/root/http.deb"
install tests/bare/service_probe.sh tests/fuzz/corpus/env_file/syntax "$system/root/"

# The container has no network, so the dependencies are installed now. The probe installs the packages again under systemd.
inside /root 'apt-get update -qq
  apt-get install -yqq --no-install-recommends ./mqbridge.deb ./http.deb >/dev/null
  dpkg --purge mqbridge mqbridge-plugin-http >/dev/null
  userdel mqbridge
  rm -rf /etc/mqbridge /var/lib/mqbridge /home/data'

# Installing systemd-container could upgrade this machine's systemd, so it is only unpacked.
tools=$system/opt/nspawn
if [[ ! -x $tools/usr/bin/systemd-nspawn ]]; then
  mkdir -p "$tools"
  (cd "$tools" && apt-get -o APT::Sandbox::User=root download -qq systemd-container libsystemd-shared)
  for package in "$tools"/*.deb; do dpkg -x "$package" "$tools"; done
fi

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
