#!/usr/bin/env bash
# The checks of service.sh, which runs this script as root inside its container.
set -Eeuo pipefail
[[ $(systemd-detect-virt) == systemd-nspawn && $0 == /root/service_probe.sh ]] || { echo "run tests/bare/service.sh instead" >&2 && exit 1; }
trap 'echo "failed in line $LINENO"; journalctl -b -u mqbridge -n 40 --no-pager' ERR

eventually() {
  for _ in {1..600}; do
    if "$@"; then return; fi
    sleep 0.1
  done
  echo "timed out: $*"
  return 1
}
property() { systemctl show -P "$1" mqbridge; }
has_property() { [[ $(property "$1") == "$2" ]]; }
has_changed() { ! has_property "$@"; }
has_logged() { [[ $(journalctl -b -u mqbridge -o cat -p "$1..$1") == *"$2"* ]]; }
set_target() { sed -i "s|^TARGET=.*|TARGET=$1|" "$variables"; }
delivers_to() {
  local message=$RANDOM-$RANDOM
  echo "$message" >>/tmp/in
  eventually grep -qsx "$message" "$1"
}
child_variables() {
  local process
  process=$(grep -lsx mqbridge-route /proc/[0-9]*/comm || true)
  grep -z ^V_ "${process%comm}environ" | sort -z | tr '\0' '|'
}

variables=/etc/mqbridge/environment
echo "the package installs a service that is not enabled"
dpkg --install /root/mqbridge.deb /root/http.deb >/dev/null
has_property UnitFileState disabled
test "$(stat -c %a:%G $variables)" = 640:mqbridge
install -d -o mqbridge /home/data
touch /tmp/in
cat >/etc/mqbridge/routes.yaml <<'EOT'
routes:
  send:
    input: {file: {path: /tmp/in, format: lines}}
    output: {http: {url: "http://127.0.0.1:80/"}}
  receive:
    isolate: true
    input: {http: {url: "127.0.0.1:80"}}
    output: {file: {path: "${TARGET}", format: lines}}
EOT
mkdir -p /run/systemd/system/mqbridge.service.d
printf '[Service]\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n' >/run/systemd/system/mqbridge.service.d/port.conf
systemctl daemon-reload

echo "a file that only root can read, a privileged port, /tmp and /home"
{ echo TARGET=/home/data/first && cat /root/syntax; } >$variables
chmod 600 $variables
mqbridge check /etc/mqbridge/routes.yaml --env-file $variables >/dev/null
systemctl enable --quiet --now mqbridge
eventually has_property StatusText '2 running'
delivers_to /home/data/first
parsed_by_systemd=$(child_variables)
host=$(property MainPID)
systemctl reload mqbridge
set_target /home/data/second
systemctl reload mqbridge
eventually has_logged warning 'has changed but cannot be read'

echo "a reload reads the file as systemd does"
chmod 640 $variables
systemctl reload mqbridge
delivers_to /home/data/second
test "$(child_variables)" = "$parsed_by_systemd"

echo "SIGHUP reloads"
set_target /home/data/third
kill -HUP "$host"
eventually test -e /home/data/third
delivers_to /home/data/third
has_property MainPID "$host"

echo "a failed reload shows in the journal and the status"
rm $variables
kill -HUP "$host"
eventually has_logged err 'reload refused'
eventually has_property StatusText '2 running; the last reload failed'
delivers_to /home/data/third

echo "a crash is an error in the journal, and the restart needs no environment file"
sed -i 's|.{TARGET}|/home/data/fourth|' /etc/mqbridge/routes.yaml
kill -ABRT "$host"
eventually has_logged err 'mqbridge: SIGABRT'
delivers_to /home/data/fourth

echo "the service restarts after SIGKILL"
kill -KILL "$(property MainPID)"
eventually has_property NRestarts 2
delivers_to /home/data/fourth

echo "root's commands find the service, and the status names a paused route"
mqbridge pause send >/dev/null
eventually has_property StatusText '1 paused (send), 1 running'
mqbridge resume send >/dev/null

echo "the host feeds the watchdog"
eventually has_changed WatchdogTimestampMonotonic "$(property WatchdogTimestampMonotonic)"
has_property NRestarts 2

echo "an upgrade restarts the service"
host=$(property MainPID)
dpkg --install /root/mqbridge.deb >/dev/null
has_changed MainPID "$host"
delivers_to /home/data/fourth

echo "an invalid route file is an error without a restart"
echo 'routes: {broken: {input: {kafka: {}}, output: {null: {}}}}' >/etc/mqbridge/routes.yaml
systemctl restart mqbridge 2>/dev/null || true
has_property ActiveState failed
eventually has_logged err mqbridge-plugin-kafka

systemd-analyze security --threshold=55 mqbridge | tail -n 1

echo "a purge disables the service and keeps its state"
dpkg --purge mqbridge mqbridge-plugin-http >/dev/null
test ! -L /etc/systemd/system/multi-user.target.wants/mqbridge.service
test -e /var/lib/mqbridge/format
echo "service: passed"
