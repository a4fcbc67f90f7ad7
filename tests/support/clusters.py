"""Three-node clusters of real servers. Each says how a route names a replicated queue on it, and which node leads that queue."""

import concurrent.futures
import contextlib
import json
import socket
import subprocess
import time

import pymongo
from confluent_kafka import admin

import servers


class Cluster:
    """A context manager."""

    kind = None

    def __init__(self):
        self.nodes = [self.kind() for _ in range(3)]
        self.type = self.kind.type
        self._cleanup = contextlib.ExitStack()

    def __enter__(self):
        with self._cleanup as cleanup:
            for number, node in enumerate(self.nodes):
                cleanup.push(node)
                (node.folder / "extra.conf").write_text(self.configuration(number))
            self.start()
            self._cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self._cleanup.close()

    def start(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(self.kind.start, self.nodes))

    def url(self):
        return ",".join(node.url() for node in self.nodes)

    def input(self, name, **more):
        return self.nodes[0].input(name, **{"url": self.url()} | self.fields[0] | more)

    def output(self, name, **more):
        return self.nodes[0].output(name, **{"url": self.url()} | self.fields[1] | more)

    def configuration(self, number):
        raise NotImplementedError

    def leader(self, name):
        """The node that leads the queue; None until all three replicas are in sync."""
        raise NotImplementedError

    def report(self):
        """Shows whether a stall was the cluster's."""
        return "".join(f"\n== the node on port {node.port}\n" + "\n".join(self.events(node)[-12:]) for node in self.nodes)

    def events(self, node):
        return node.log().splitlines()


class Kafka(Cluster):
    kind, fields = servers.Kafka, ({}, {"partitions": 1})

    def __init__(self):
        super().__init__()
        self.controllers = [servers.free_port() for _ in self.nodes]

    def configuration(self, number):
        voters = ",".join(f"{n + 1}@127.0.0.1:{port}" for n, port in enumerate(self.controllers))
        return f"""node.id={number + 1}
controller.quorum.voters={voters}
listeners=PLAINTEXT://127.0.0.1:{self.nodes[number].port},CONTROLLER://127.0.0.1:{self.controllers[number]}
default.replication.factor=3
min.insync.replicas=2
offsets.topic.replication.factor=3
offsets.topic.num.partitions=1
"""

    def leader(self, name):
        client = admin.AdminClient({"bootstrap.servers": self.url(), "log_level": 0})
        partition = client.list_topics(name, 30).topics[name].partitions.get(0)
        return self.nodes[partition.leader - 1] if partition and len(partition.isrs) == 3 else None


class Nats(Cluster):
    kind, fields = servers.Nats, ({"stream_replicas": 3},) * 2

    def __init__(self):
        super().__init__()
        self.routes = [servers.free_port() for _ in self.nodes]

    def configuration(self, number):
        routes = ",".join(f'"nats://127.0.0.1:{port}"' for port in self.routes)
        return f'server_name: n{number}\ncluster {{name: tests, listen: "127.0.0.1:{self.routes[number]}", routes: [{routes}]}}\n'

    def leader(self, name):
        address = ("127.0.0.1", self.nodes[0].port)
        with contextlib.suppress(TimeoutError), socket.create_connection(address, 2) as link, link.makefile("rb") as lines:
            link.sendall(f'CONNECT {{"verbose":false}}\r\nSUB me 1\r\nPUB $JS.API.STREAM.INFO.{name} me 0\r\n\r\n'.encode())
            state = json.loads(lines.read(int(next(line for line in lines if line.startswith(b"MSG")).split()[-1]))).get("cluster", {})
            if state.get("leader") and [one["current"] for one in state["replicas"]] == [True, True]:
                return self.nodes[int(state["leader"][1:])]
        return None


class Rabbit(Cluster):
    kind, fields = servers.Rabbit, ({"queue_type": "quorum", "max_in_flight": 1000}, {"queue_type": "quorum"})

    def configuration(self, number):
        return ""

    def start(self):
        port = str(servers.free_port())
        self._cleanup.callback(self._cleanup.enter_context(subprocess.Popen(["epmd", "-port", port, "-address", "127.0.0.1"])).kill)
        for node in self.nodes:
            node.environ["MQB_RABBITMQ_EPMD"] = port
            (node.folder / "home").mkdir()
            (node.folder / "home" / ".erlang.cookie").write_text(f"cluster{port}")
            (node.folder / "home" / ".erlang.cookie").chmod(0o400)
        super().start()
        for node in self.nodes[1:]:
            node.control("stop_app")
            node.control("join_cluster", f"mqb{self.nodes[0].port}@localhost")
            node.control("start_app")

    def leader(self, name):
        queues = json.loads(self.nodes[0].control("list_queues", "name", "leader", "online", "--formatter", "json"))
        queue = next(one for one in queues if one["name"] == name)
        return next((node for node in self.nodes if queue["leader"] == f"mqb{node.port}@localhost" and len(queue["online"]) == 3), None)


class MongoDb(Cluster):
    kind, fields = servers.MongoDb, ({}, {})

    def configuration(self, number):
        self.nodes[number].environ["MQB_MONGODB_ALONE"] = "1"  # the start script initiates no replica set of its own
        return "--replSet tests --oplogSize 2000"

    def start(self):
        super().start()
        members = [{"_id": n, "host": f"127.0.0.1:{node.port}"} for n, node in enumerate(self.nodes)]
        with pymongo.MongoClient(self.nodes[0].url()) as client:
            client.admin.command("replSetInitiate", {"_id": "tests", "members": members})
        deadline = time.monotonic() + 60
        while not self.leader("") and time.monotonic() < deadline:
            time.sleep(0.2)

    def url(self):
        return "mongodb://" + ",".join(f"127.0.0.1:{node.port}" for node in self.nodes) + "/?replicaSet=tests"

    def events(self, node):
        wanted = ('"c":"ELECTION"', '"c":"ROLLBACK"', '"s":"F"', '"s":"E"', "Replica set state transition", "Transition to primary")
        return [line[:400] for line in super().events(node) if any(one in line for one in wanted)]

    def leader(self, name):
        with pymongo.MongoClient(self.nodes[0].url()) as client:
            members = client.admin.command("replSetGetStatus")["members"]
        states = [member["stateStr"] for member in members]
        if sorted(states) != ["PRIMARY", "SECONDARY", "SECONDARY"]:
            return None
        # A restarted primary reports SECONDARY before it finds that it has to roll back. It then still has its old term.
        return self.nodes[states.index("PRIMARY")] if len({member["optime"]["t"] for member in members}) == 1 else None
