"""The servers of the benchmark, and the size of the work that suits each."""

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from network import free_port

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "tests/support"
USER_CACHE = os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache"))
INSTALLATIONS = pathlib.Path(os.environ.get("MQB_BROKER_CACHE") or f"{USER_CACHE}/mqbridge-brokers")

KAFKA_CONFIG = """message.max.bytes=4000000
log.segment.delete.delay.ms=100
log.initial.task.delay.ms=0
advertised.listeners=PLAINTEXT://127.0.0.1:{plain},FAR://127.0.0.1:{proxy},SSL://127.0.0.1:{tls}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,FAR:PLAINTEXT,SSL:SSL
ssl.keystore.type=PEM
ssl.keystore.location={folder}/server.pem"""
# Mosquitto's default of 20 messages in flight would hold every program to 20 for each round trip.
MQTT_CONFIG = "set_tcp_nodelay true\nmax_inflight_messages 10000"

NATS_CONFIG = "max_payload: 4000000\nmax_pending: 1GB"  # the server would drop a program that pulls more than 64 MB at once
RABBITMQ_CONFIG = "vm_memory_high_watermark.absolute = 4GB"  # a memory alarm would stop the publishers

PAYLOADS = {"200 B": 200, "10 kB": 10_000, "1 MB": 1_000_000}


@dataclasses.dataclass
class Broker:
    title: str
    script: str  # empty if there is no server
    backlogs: tuple[int, ...]  # the messages of a round from queue to queue, for each of PAYLOADS that it has rows for
    one_way_messages: int  # for each second of a distance row
    config: str = ""
    bare_window: int = 0  # the most messages that floor_hop has in flight; 0 if bench_relay is the bare client
    # The part of the backlog that a slow peer gets, by peer and payload. Its start must stay under a twentieth of its CPU time.
    shares: dict[tuple[str, str], float] = dataclasses.field(default_factory=dict)

    def payloads(self, wanted: list[str]) -> list[str]:
        """Those that it has rows for."""
        return [name for name in list(PAYLOADS)[: len(self.backlogs)] if name in wanted]

    def backlog(self, program: str, payload: str) -> float:
        return self.backlogs[list(PAYLOADS).index(payload)] * self.shares.get((program, payload), 1)


BROKERS = {
    "kafka": Broker("Kafka", "kafka", (1_500_000, 60_000, 800), 1_000_000, KAFKA_CONFIG, 20_000),
    "nats": Broker("JetStream", "nats", (250_000, 50_000, 700), 300_000, NATS_CONFIG, 4096),
    "amqp": Broker("RabbitMQ", "rabbitmq", (40_000, 15_000, 400), 40_000, RABBITMQ_CONFIG, 1000),
    "amqp1": Broker("AMQP 1.0", "rabbitmq", (), 40_000),
    "mqtt": Broker("MQTT", "mosquitto", (80_000, 40_000, 800), 300_000, MQTT_CONFIG, 900),
    "redis": Broker("Redis", "redis", (200_000, 20_000), 500_000, "appendfsync everysec\nauto-aof-rewrite-percentage 0"),
    "postgres": Broker("PostgreSQL", "postgres", (200_000, 20_000), 400_000, "max_wal_size = 20GB"),
    "http": Broker("HTTP", "", (60_000, 30_000), 300_000, shares={("Bento", "200 B"): 0.3, ("Bento", "10 kB"): 0.3}),
    "mongodb": Broker("MongoDB", "mongodb", (300_000, 30_000), 0),
    "zeromq": Broker("ZeroMQ", "", (1_500_000, 150_000), 0, shares={("Bento", "200 B"): 0.2, ("Bento", "10 kB"): 0.4}),
    "ipc": Broker("IPC", "", (4_000_000, 200_000), 0),
}


@dataclasses.dataclass
class Ports:
    """Kafka tells its clients where to connect, so it has a listener behind the proxy that names the proxy's port."""

    plain: int
    behind_proxy: int
    proxy: int
    tls: int


def is_installed(kind: str) -> bool:
    return kind != "amqp1" or (INSTALLATIONS / "rabbitmq.done").exists()


def make_certificates(folder: pathlib.Path) -> None:
    signed = "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,DNS:localhost"
    for name, options in (("ca", ""), ("server", signed)):
        key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key"
        command = f"openssl req -x509 {key} -subj /CN={name} -out {name}.crt {options}"
        subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    (folder / "server.pem").write_text((folder / "server.key").read_text() + (folder / "server.crt").read_text())


def start(kind: str, folder: pathlib.Path) -> None:
    broker = BROKERS[kind]
    plain = free_port()
    ports = Ports(plain, free_port() if kind == "kafka" else plain, free_port(), free_port())
    folder.mkdir(parents=True, exist_ok=True)
    make_certificates(folder)
    (folder / "ports.json").write_text(json.dumps(vars(ports)))
    (folder / "extra.conf").write_text(broker.config.format(folder=folder, **vars(ports)) + "\n")
    environment = {"MQB_KAFKA_HEAP": "1g", "MQB_KAFKA_LISTENER": f"FAR://127.0.0.1:{ports.behind_proxy},SSL://127.0.0.1:{ports.tls}"}
    if broker.script:
        subprocess.run([SCRIPTS / f"start-{broker.script}.sh", folder, str(plain)], check=True, env=os.environ | environment)


@contextlib.contextmanager
def server(kind: str, kept: pathlib.Path | None) -> Iterator[Ports]:
    """Puts ca.crt and server.pem in the working directory. A server below `kept` stays running for the next call."""
    folder = (kept or pathlib.Path.cwd()) / kind
    try:
        if not (folder / "pid").exists():
            start(kind, folder)
        for name in ("ca.crt", "server.pem"):
            shutil.copy(folder / name, name)
        yield Ports(**json.loads((folder / "ports.json").read_text()))
    finally:
        if not kept:
            private = (folder / "private").resolve()
            subprocess.run([SCRIPTS / "stop.sh", folder, *([] if kind == "postgres" else ["kill"])], check=True)
            shutil.rmtree(private, ignore_errors=True)
