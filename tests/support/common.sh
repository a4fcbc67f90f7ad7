# shellcheck shell=bash
# Helpers for the start-*.sh scripts. Source it; do not run it.
#
# Every start script takes DIR (scratch and data) and PORT, runs its server in
# the background, returns once the server really answers, and leaves in DIR:
#   pid       server pid on line 1, helper pids on the lines after it
#   pid.ticks start time of each of those pids, so that stop.sh never ends a
#             stranger that got the same pid later
#   env       KEY=value lines for the tests
#   log       the server's output
# Starting again on the same DIR keeps the data. Lines in DIR/extra.conf are
# added to the configuration of the server.

MQB_BROKER_CACHE=${MQB_BROKER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/mqbridge-brokers}

# MQB_SERVERS=oldest selects the oldest supported brokers: Debian's, and Kafka 3.9. MQB_SERVERS=current selects the databases of
# install-current-databases.sh instead of Debian's.
KAFKA_VERSION=4.4.0
[ "${MQB_SERVERS-}" != oldest ] || KAFKA_VERSION=3.9.2
# shellcheck disable=SC2034 # used by the scripts that source this file
KAFKA_JARS=$MQB_BROKER_CACHE/kafka-$KAFKA_VERSION

# MQB_SERVERS=oldest also selects the oldest supported MongoDB.
MONGODB_PREFIX=$MQB_BROKER_CACHE/mongodb
[ "${MQB_SERVERS-}" != oldest ] || MONGODB_PREFIX+=-oldest

# The start-up limit for a server that recovers its data after a kill. On a busy machine, RabbitMQ needs over a minute for a million messages.
# shellcheck disable=SC2034 # used by the scripts that source this file
RECOVERY_SECONDS=300

die() { echo "${0##*/}: $*" >&2; exit 1; }

need() { command -v "$1" >/dev/null || die "$1 is missing: run ./dev setup"; }

# uses_newest NAME: whether the server of install-NAME.sh runs instead of Debian's.
uses_newest() { [ "${MQB_SERVERS-}" != oldest ] && [ -e "$MQB_BROKER_CACHE/$1.done" ]; }

# install_newest NAME RELEASE COMMAND...: runs the command, which installs RELEASE into MQB_BROKER_CACHE/NAME, unless that is done.
install_newest() {
  local prefix=$MQB_BROKER_CACHE/$1
  if [ "${MQB_SERVERS-}" = oldest ] || [ "$(cat "$prefix.done" 2>/dev/null)" = "$2" ]; then return; fi
  if ! command -v "$3" >/dev/null; then
    [ -z "${CI-}" ] || die "needs $3 in the PATH, to install $2"
    echo "dev: without $3 in the PATH, the tests use Debian's server instead of $2" >&2
    return
  fi
  echo "dev: installing $2 into $prefix"
  rm -rf "$prefix" "$prefix.done"
  "${@:3}" >/dev/null
  echo "$2" >"$prefix.done"
}

# broker_dir "$@": check DIR and PORT, make DIR, set the globals DIR and PORT.
broker_dir() {
  [ $# -ge 2 ] || die "usage: ${0##*/} DIR PORT"
  mkdir -p "$1"
  DIR=$(cd "$1" && pwd)
  PORT=$2
  if [ -s "$DIR/pid" ] && kill -0 "$(head -n1 "$DIR/pid")" 2>/dev/null; then
    die "already running in $DIR (pid $(head -n1 "$DIR/pid"))"
  fi
  rm -f "$DIR/pid" "$DIR/pid.ticks"
  ! port_open "$PORT" || die "port $PORT is taken"
}

port_open() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# $(free_port): an unused port below the range the kernel hands out itself. A server binds it only seconds later, so it comes from the
# subshell's pid, which differs from those of other calls in that time.
free_port() {
  local port=$((BASHPID % 10000 + 20000))
  if port_open "$port"; then (free_port); else echo "$port"; fi
}

start_ticks() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f20; }

# save_pid PID: the first call names the server, later ones its helpers.
save_pid() { echo "$1" >>"$DIR/pid"; start_ticks "$1" >>"$DIR/pid.ticks"; }

# launch COMMAND...: start in its own session, output to DIR/log, pid to DIR/pid.
launch() {
  setsid "$@" >>"$DIR/log" 2>&1 </dev/null &
  save_pid $!
}

# wait_ready SECONDS COMMAND...: until COMMAND succeeds. If the server dies or takes
# longer, end what was started and fail with the tail of its log.
wait_ready() {
  local end=$((SECONDS + $1)) pid problem
  shift
  pid=$(head -n1 "$DIR/pid")
  until "$@" >/dev/null 2>&1; do
    problem=
    kill -0 "$pid" 2>/dev/null || problem="server ended while starting"
    [ $SECONDS -lt $end ] || problem="not ready in time"
    if [ -n "$problem" ]; then
      "$(dirname "$0")/stop.sh" "$DIR" kill
      tail -n 30 "$DIR/log" >&2
      die "$problem, see $DIR/log"
    fi
    sleep 0.1
  done
}

add_extra() { [ ! -e "$DIR/extra.conf" ] || cat "$DIR/extra.conf" >>"$1"; }

# server_dir USER: prints a directory that USER owns and can reach, which DIR may not be. DIR/private links to it.
server_dir() {
  if [ ! -d "$DIR/private/" ]; then
    ln -sfn "$(mktemp -d -p /tmp)" "$DIR/private"
    cp "$DIR"/*.pem "$DIR"/*.key "$DIR/private/" 2>/dev/null || true
    if [ "$(id -u)" = 0 ]; then chown -R "$1" "$DIR/private/"; fi
  fi
  readlink "$DIR/private"
}

# become USER: sets AS_USER to the words that run a command as USER. Databases refuse to run as root.
# shellcheck disable=SC2034 # used by the scripts that source this file
become() {
  AS_USER=(env --chdir=/)
  if [ "$(id -u)" = 0 ]; then AS_USER+=(setpriv --reuid="$1" --regid="$1" --init-groups); fi
}
