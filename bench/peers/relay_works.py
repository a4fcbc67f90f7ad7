"""The cost rows of MongoDB, ZeroMQ and IPC.

MongoDB: a snapshot of one collection is inserted into another, with a majority's confirmation. No program saves a position.
ZeroMQ and IPC: from a socket that listens to one that connects, at most once, because the peers have no acknowledgements there.
"""

import functools
import json
import pathlib

import broker_works
from commands import uri
from measuring import COST_PROGRAMS, Config, Rounds
from probing import Queue

KINDS = ("mongodb", "zeromq", "ipc")
DATABASE = "bench"


class Bench(broker_works.Bench):
    def command(self, program: str, source: Queue, target: Queue, is_loaded: bool = True) -> list[str]:
        if program == "Bento":
            return self.setting.bento(self.bento_route(source.name, target.name))
        if self.kind == "ipc":
            return self.ipc_command(program, source.name, target.name)
        endpoints = self.endpoints(source.name, target.name)
        if program == "mq-bridge":
            return self.setting.mq_bridge("copy", *endpoints)
        return self.setting.mqbridge("transfer", *endpoints, build=program)

    def costs(self, payload: str) -> Rounds:
        programs = [name for name in COST_PROGRAMS if (name, self.kind) != ("Bento", "ipc")]  # it lacks the protocol
        with self.queues() as queues:
            return self.setting.compare_costs({name: functools.partial(self.rate, queues, payload, name) for name in programs})

    def mongodb_url(self) -> str:
        return f"mongodb://127.0.0.1:{self.ports.plain}"

    def endpoints(self, source: str, target: str) -> list[str]:
        if self.kind == "zeromq":
            return [
                uri(f"zeromq://127.0.0.1:{source}", {"socket_type": "pull", "bind": True, "format": "raw"}),
                uri(f"zeromq://127.0.0.1:{target}", {"socket_type": "push", "format": "raw"}),
            ]
        return [
            uri(self.mongodb_url(), {"database": DATABASE, "collection": source, "consume": "snapshot"}),
            uri(self.mongodb_url(), {"database": DATABASE, "collection": target, "format": "raw"}),
        ]

    def ipc_command(self, program: str, source: str, target: str) -> list[str]:
        """mq-bridge has no URI for a socket."""
        reader: Config = {"topic": f"ipc://{pathlib.Path(source).resolve()}"}
        writer: Config = {"topic": f"ipc://{pathlib.Path(target).resolve()}"}
        route_file = pathlib.Path("routes.json")
        if program == "mq-bridge":
            route_file.write_text(json.dumps({"routes": {"r": {"input": {"memory": reader}, "output": {"memory": writer}}}}))
            return self.setting.mq_bridge("--config", route_file.name, "--no-ui", "--no-metrics")
        route = {"require": ["at_most_once"], "input": {"memory": reader}, "output": {"memory": writer | {"ack": False}}}
        route_file.write_text(json.dumps({"edition": 2, "routes": {"r": route}}))  # an earlier build needs the key
        return self.setting.mqbridge("run", route_file.name, build=program)

    def bento_route(self, source: str, target: str) -> Config:
        if self.kind == "zeromq":
            return {
                "input": {"zmq4n": {"urls": [f"tcp://127.0.0.1:{source}"], "socket_type": "PULL", "bind": True}},
                "output": {"zmq4n": {"urls": [f"tcp://127.0.0.1:{target}"], "socket_type": "PUSH", "bind": False}},
            }
        client: Config = {"url": self.mongodb_url(), "database": DATABASE}
        reader: Config = {"collection": source, "query": "root = {}", "json_marshal_mode": "relaxed"}
        writer: Config = {
            "collection": target,
            "operation": "insert-one",
            "document_map": "root = this",
            "write_concern": {"w": "majority"},
            "batching": {"count": 1024, "byte_size": 1 << 20, "period": "5ms"},
        }
        return {"input": {"mongodb": client | reader}, "output": {"mongodb": client | writer}}
