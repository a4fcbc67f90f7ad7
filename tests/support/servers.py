"""servers: real brokers on free ports, in scratch folders, and how a route file names a queue on each."""
import contextlib
import fcntl
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import sqlite3
import struct
import subprocess
import tempfile
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
CACHE = os.environ.get("MQB_BROKER_CACHE") or os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache")) + "/mqbridge-brokers"
CURRENT = os.environ.get("MQB_SERVERS") == "current"  # the databases of install-current-databases.sh instead of Debian's
OLDEST = os.environ.get("MQB_SERVERS") == "oldest"  # the oldest supported brokers instead of the newest
PASSWORD = "S3cr3t%21+x"


def uses_newest(name):
    """Whether the server of install-NAME.sh runs instead of Debian's."""
    return not OLDEST and os.path.exists(f"{CACHE}/{name}.done")


def free_port():
    """Below those of the start scripts and of the kernel. An abstract socket reserves it against other tests until this process ends."""
    while True:
        port = random.SystemRandom().randrange(10000, 20000)
        with socket.socket() as probe, socket.socket(socket.AF_UNIX) as reservation, contextlib.suppress(OSError):
            reservation.bind(f"\0mqbridge-test-port-{port}")
            probe.bind(("127.0.0.1", port))
            reservation.detach()
            return port


def wait_until_stopped(pid):
    """After SIGSTOP, all threads keep running until the one that receives the signal is scheduled."""
    def is_running(thread):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            return pathlib.Path(f"/proc/{pid}/task/{thread}/stat").read_text().rpartition(") ")[2][:1] in ("R", "S", "D")
        return False

    deadline = time.monotonic() + 60
    while any(map(is_running, os.listdir(f"/proc/{pid}/task"))):
        assert time.monotonic() < deadline, f"process {pid} has not stopped"
        time.sleep(0.005)


def make_certificates(folder):
    """ca and stranger sign themselves; ca signs server, for the name localhost alone, and client, whose key is in locked.key too."""
    def openssl(words):
        subprocess.run(["openssl", *words.split()], cwd=folder, check=True, capture_output=True)
    signed = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost"
    for name, how in (("ca", ""), ("stranger", ""), ("server", signed), ("client", signed)):
        openssl(f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN={name} -keyout {name}.key -out {name}.pem {how}")
        (folder / f"{name}.both").write_text((folder / f"{name}.key").read_text() + (folder / f"{name}.pem").read_text())
    openssl(f"pkey -in client.key -aes128 -passout pass:{PASSWORD} -out locked.key")


class Server:
    """A context manager. `port` is its own; `front` the one that clients are told, where a proxy or TLS stands there."""
    type = script = program = None
    keeps_all_when_killed = True
    has_socket = True
    least_disk = 0  # bytes that a full disk leaves it

    def __init__(self, extra="", front=None, is_secure=False):
        if self.program and not shutil.which(self.program, path=os.environ["PATH"] + f":/usr/sbin:{CACHE}/mongodb/bin:{CACHE}/minio/bin:{CACHE}/moto/bin"):
            raise unittest.SkipTest(f"needs {self.program}: ./dev setup")
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=f"mqb-{self.type}-"))
        self.port, self.environ = free_port(), {}
        self.front = front or (free_port() if is_secure else self.port)
        if is_secure:
            make_certificates(self.folder)
        (self.folder / "extra.conf").write_text((self.secured() if is_secure else self.fronted()) + extra + "\n")

    @classmethod
    def shared(cls, fixture=None):
        """A context manager: the server of the CTest fixture if the test is registered with SHARED, and otherwise a new one.
        Other tests use it at the same time, so choose unique names, and do not stop, freeze or reconfigure it."""
        path = os.environ.get(f"MQB_SHARED_{fixture or cls.type}")
        if not path:
            return cls()
        record = json.loads(pathlib.Path(path).read_text())
        server = cls.__new__(cls)
        server.folder = pathlib.Path(record["folder"])
        server.port = server.front = record["port"]
        server.start = server.stop = server.frozen = None
        return contextlib.nullcontext(server)

    def use_oldest(self):
        """Selects the oldest supported version for a broker that has not started."""
        self.environ["MQB_SERVERS"], self.is_newest = "oldest", False
        return self

    def fronted(self):
        return ""

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop("kill")
        shutil.rmtree(self.folder)

    def start(self):
        subprocess.run([HERE / f"start-{self.script}.sh", self.folder, str(self.port)], check=True, env=os.environ | self.environ)

    def stop(self, *how):
        subprocess.run([HERE / "stop.sh", self.folder, *how], check=True)

    @contextlib.contextmanager
    def down(self, *how):
        self.stop(*how)
        try:
            yield
        finally:
            self.start()

    @contextlib.contextmanager
    def frozen(self):
        pid = int((self.folder / "pid").read_text().split()[0])
        os.kill(pid, signal.SIGSTOP)
        try:
            wait_until_stopped(pid)
            yield
        finally:
            os.kill(pid, signal.SIGCONT)

    def log(self):
        return (self.folder / "log").read_text(errors="replace")

    def url(self, host="127.0.0.1", port=None):
        return f"{self.type}://{host}:{port or self.front}"

    def output(self, name, **more):
        return {self.type: {"url": self.url()} | self.queue(name)[1] | more}

    def input(self, name, **more):
        return {self.type: {"url": self.url()} | self.queue(name)[0] | more}

    def queue(self, name):
        """The fields of an input and of an output for a queue that keeps messages once both have connected."""
        raise NotImplementedError


class Kafka(Server):
    type, script, program = "kafka", "kafka", "java"
    is_newest = not OLDEST
    acl_command = "org.apache.kafka.tools.AclCommand" if is_newest else "kafka.admin.AclCommand"

    @staticmethod
    def class_path():
        return subprocess.check_output(["bash", "-c", '. "$0" && printf %s "$KAFKA_JARS/*"', HERE / "common.sh"], text=True)

    def url(self, host="127.0.0.1", port=None):
        return f"{host}:{port or self.front}"

    def queue(self, name):
        return {"topic": name, "group": name}, {"topic": name, "partitions": 4}

    def fronted(self):
        return f"advertised.listeners=PLAINTEXT://127.0.0.1:{self.front}\n"

    def delete_records(self, topic, before):
        """Of partition 0, as retention does. Debian's client has no call for it, so this is the request DeleteRecords, version 0."""
        request = struct.pack(f">hhihih{len(topic)}siiqi", 21, 0, 1, -1, 1, len(topic), topic.encode(), 1, 0, before, 30000)
        with socket.create_connection(("127.0.0.1", self.port), 60) as link, link.makefile("rb") as response:
            link.sendall(struct.pack(">i", len(request)) + request)
            assert response.read(struct.unpack(">i", response.read(4))[0])[-10:] == struct.pack(">qh", before, 0)

    def also_behind(self, proxy):
        """Adds a listener whose clients stay behind the proxy."""
        proxy.target = free_port()
        self.environ["MQB_KAFKA_LISTENER"] = f"PROXIED://127.0.0.1:{proxy.target}"
        with open(self.folder / "extra.conf", "a") as to:
            to.write(f"advertised.listeners=PLAINTEXT://127.0.0.1:{self.front},PROXIED://127.0.0.1:{proxy.port}\n"
                     "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT\n")
        return self

    def secured(self):
        self.environ["MQB_KAFKA_LISTENER"] = f"SAFE://127.0.0.1:{self.front}"
        return f"""advertised.listeners=PLAINTEXT://127.0.0.1:{self.port},SAFE://localhost:{self.front}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SAFE:SASL_SSL
sasl.enabled.mechanisms=PLAIN
listener.name.safe.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="{PASSWORD}";
listener.name.safe.ssl.client.auth=required
ssl.keystore.type=PEM
ssl.keystore.location={self.folder}/server.both
ssl.truststore.type=PEM
ssl.truststore.location={self.folder}/ca.pem
"""


class Nats(Server):
    type, script, program = "nats", "nats", "nats-server"
    is_newest = uses_newest(script)

    def queue(self, name):
        both = {"stream": name, "subject": f"{name}.all"}
        return both | {"ack_wait": "3s"}, both

    def secured(self):
        self.front = self.port
        return f"""authorization {{user: ada, password: "{PASSWORD}", timeout: 20}}
tls {{cert_file: "{self.folder}/server.pem", key_file: "{self.folder}/server.key", ca_file: "{self.folder}/ca.pem", verify: true, timeout: 20}}
"""


class Rabbit(Server):
    type, script, program = "amqp", "rabbitmq", "rabbitmq-server"
    is_newest = uses_newest(script)
    least_disk = 45_000_000  # below its alarm. With nothing left it tears the index of a queue, and never starts again

    def queue(self, name):
        return {"queue": name}, {"queue": name}

    def secured(self):
        return f"""default_user = ada
default_pass = {PASSWORD}
listeners.ssl.default = 127.0.0.1:{self.front}
ssl_options.cacertfile = {self.folder}/ca.pem
ssl_options.certfile = {self.folder}/server.pem
ssl_options.keyfile = {self.folder}/server.key
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
"""

    def control(self, *words):
        own = dict(line.split("=", 1) for line in (self.folder / "env").read_text().splitlines())
        return subprocess.run([own["MQB_RABBITMQCTL"], "--silent", *words], env=os.environ | own, check=True, capture_output=True, text=True).stdout

    def save_new_queues(self):
        """RabbitMQ saves new queues with a delay. After an earlier kill, a classic queue can be gone, and a quorum queue or stream stays down."""
        self.control("eval", "[dets:sync(Table) || Table <- dets:all()], catch mnesia:sync_log().")


class Mosquitto(Server):
    type, script, program = "mqtt", "mosquitto", "mosquitto"
    is_newest = uses_newest(script)
    keeps_all_when_killed = False

    def queue(self, name):
        return {"topic": name, "client_id": name}, {"topic": name}

    def secured(self):
        subprocess.run(["mosquitto_passwd", "-b", "-c", self.folder / "users", "ada", PASSWORD], check=True)
        return f"""password_file {self.folder}/users
listener {self.front} localhost
cafile {self.folder}/ca.pem
certfile {self.folder}/server.pem
keyfile {self.folder}/server.key
require_certificate true
"""


class MongoDb(Server):
    type, script, program = "mongodb", "mongodb", "mongod"
    is_newest = not OLDEST

    def url(self, host="127.0.0.1", port=None):
        return super().url(host, port) + "/?directConnection=true"

    def queue(self, name):
        both = {"database": "d", "collection": name}
        return both | {"consume": "delete", "lease": "3s"}, both | {"format": "envelope"}

    def secured(self):
        self.front, self.environ["MQB_MONGODB_ALONE"] = self.port, "1"
        return f"--auth --tlsMode requireTLS --tlsCertificateKeyFile {self.folder}/server.both --tlsCAFile {self.folder}/ca.pem"

    def client(self, **login):
        """Of one that is secured."""
        import pymongo
        return pymongo.MongoClient(self.url("localhost"), tls=True, tlsCAFile=f"{self.folder}/ca.pem", tlsCertificateKeyFile=f"{self.folder}/client.both", **login)

    def __enter__(self):
        self.start()
        if "MQB_MONGODB_ALONE" in self.environ:
            with self.client() as client:
                client.admin.command("createUser", "ada", pwd=PASSWORD, roles=["root"])
        return self


class ShardedMongoDb(MongoDb):
    """mongos, before the shards "a" and "b"."""
    script = "mongodb-sharded"


class MongoDbChanges(MongoDb):
    def queue(self, name):
        return {"database": "d", "collection": name, "start": "latest"}, super().queue(name)[1]


class QueueManager(Server):
    """That of tests/mqi. Programs find the one that was started last."""
    type, script, has_socket = "ibmmq", "mqi", False

    def start(self):
        os.environ.update(MQB_TEST_MQI=str(self.folder), MQB_IBMMQ_LIBRARY=os.environ["MQB_TEST_BUILD"] + "/tests/mqi/libmqic_r.so")
        super().start()

    def stop(self, *how):
        self.sql("UPDATE manager SET state = ?", 2059 if how else 2161)
        if how:
            self.sql("UPDATE connections SET is_broken = 1")
        self.sql("DELETE FROM messages WHERE NOT is_persistent")

    def sql(self, statement, *values):
        with open(self.folder / "locks", "a") as locks, contextlib.closing(sqlite3.connect(self.folder / "manager.db", 60, isolation_level=None)) as manager:
            fcntl.lockf(locks, fcntl.LOCK_EX, 1)
            manager.execute("PRAGMA synchronous = OFF")
            return manager.execute(statement, values).fetchall()

    def url(self, host="127.0.0.1", port=None):
        return f"{host}({port or self.port})"

    def queue(self, name):
        self.sql("INSERT OR IGNORE INTO queues (name) VALUES (?)", name)
        both = {"queue_manager": "QM1", "channel": "APP.SVRCONN", "queue": name, "wait_timeout": "100ms"}
        return both, both | {"target": "mq"}


class ZeroMq(Server):
    """Only an address."""
    type = "zeromq"

    def start(self):
        pass

    def url(self, host="127.0.0.1", port=None):
        return f"tcp://{host}:{port or self.port}"

    def queue(self, name):
        return {"bind": True}, {}


ALL = (Rabbit, Kafka, Mosquitto, Nats, MongoDb, QueueManager)  # that keep messages
