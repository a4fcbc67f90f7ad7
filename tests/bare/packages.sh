#!/usr/bin/env bash
# packages.sh [DIRECTORY]: installs the packages of ./dev package in a bare Debian without a compiler, moves CSV rows through a real broker
# as the service's user, then adds mqbridge-dev and the toolchain and runs the starter plugin. system.sh lists the requirements.
set -euo pipefail
packages=$(realpath "${1-$(dirname "${BASH_SOURCE[0]}")/../../build/packages}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=system.sh
. tests/bare/system.sh
create_system nats-server
mkdir -p "$system/packages"
cp "$packages"/*.deb "$packages"/*.tar.gz "$system/packages/"
cp -r examples/brokers/nats "$system/routes"
port=$(. tests/support/common.sh && free_port)

# shellcheck disable=SC2016 # the system's shell expands this
define_install='install() { apt-get install -yqq --no-install-recommends "$@" >/tmp/apt.log 2>&1 || { cat /tmp/apt.log && exit 1; }; }'

inside / "PORT=$port; $define_install; $(
  cat <<'EOT'
apt-get update -qq
install /packages/mqbridge_*.deb
if ldconfig -p | grep -E 'rdkafka|libnats|rabbitmq|mosquitto|mongoc|libzmq'; then echo "the base package needs a broker client" && exit 1; fi
install /packages/mqbridge-plugin-*.deb
if command -v cc gcc g++ clang; then echo "a compiler was installed" && exit 1; fi
ls /usr/share/man/man1/mqbridge.1* /usr/share/bash-completion/completions/mqbridge /usr/lib/systemd/system/mqbridge.service
mqbridge plugins
mqbridge-qmb-import --help >/dev/null
mqbridge-connect-import --help >/dev/null
for plugin in amqp amqp1 association aws clickhouse file grpc http http_bulk ibmmq kafka memory messageq mongodb mqtt nats object_store otel redis_streams socket sqlx websocket zeromq; do
  mqbridge describe "$plugin" >/dev/null
done

nats-server --jetstream --addr 127.0.0.1 --port "$PORT" --store_dir /tmp/nats >/tmp/nats.log 2>&1 &
cd /var/lib/mqbridge
{ echo id,name && seq 100000 | sed 's/.*/&,row &/'; } >orders.csv
for route in send receive; do
  timeout 300 setpriv --reuid mqbridge --regid mqbridge --init-groups env PORT="$PORT" MQB_STATE_DIR=/var/lib/mqbridge \
    mqbridge run --drain --strict "/routes/$route.yaml"
done
seq 100000 | sed 's/.*/{"id":"&","name":"row &"}/' | cmp - orders.jsonl
echo "packages: 100000 rows went through NATS and back, in order"

mkdir /opt/tarball && tar -xzf /packages/*.tar.gz -C /opt/tarball --strip-components=1
/opt/tarball/bin/mqbridge plugins --all | grep -c '^/opt/tarball/lib/mqbridge/plugins/'
EOT
)"

add_toolchain gcc python
inside / "$define_install; $(
  cat <<'EOT'
install /packages/mqbridge-dev_*.deb
cd /root
for name in dropped installed; do
  mqbridge new plugin $name
  cmake -S $name -B $name/build >/dev/null
  cmake --build $name/build --target plugin_$name >/dev/null
done
cp dropped/build/libmqb_dropped.so /usr/lib/mqbridge/plugins/
cmake --install installed/build >/dev/null
for name in dropped installed; do (cd $name && mqbridge run routes.yaml --state-dir state | grep -qx "second line"); done
echo "packages: the starter plugin builds and runs from both plugin directories"

install systemd
systemd-analyze verify --man=no mqbridge.service
apt-get purge -yqq mqbridge >/dev/null
test ! -e /usr/bin/mqbridge
test -e /var/lib/mqbridge/format
echo "packages: the unit is valid, and a purge keeps the state directory"
EOT
)"
