"""MongoDB, through PyMongo."""

import contextlib
import json

import pymongo
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, NO_POSITION, NO_RETENTION, Endpoint, NotApplicable

HISTORY_LOST = 286
OUT_OF_DISK_SPACE = 14031


def connect(server):
    return pymongo.MongoClient(server.url(port=server.port), w="majority")


@contextlib.contextmanager
def serve(link):
    with servers.MongoDb(front=link.port) as server:
        with connect(server) as client:
            client.admin.command("createUser", "bob", pwd=FIRST_PASSWORD, roles=["root"])
        yield server


class Collection(Endpoint):
    options = {}

    def create(self):
        self.client = self.cell.enterContext(connect(self.server))
        self.collection = self.client.d.create_collection(
            self.name, validator={"$jsonSchema": {"properties": {"text": {"maxLength": 9999}}}}
        )

    def config(self, **options):
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": self.name} | self.login() | options}

    def input(self):
        return self.config(**self.options)

    def output(self):
        return self.config()

    def write(self, payloads):
        self.collection.insert_many(json.loads(payload) for payload in payloads)

    def apply_in_part(self):
        """The server has a result for each message of a request."""

    def read(self):
        """From the oplog, because recovery after a crash changes the natural order of a collection."""
        namespace = self.collection.full_name
        entries = self.client.local.oplog.rs.find({"$or": [{"ns": namespace}, {"o.applyOps.ns": namespace}]})
        return [change["o"] for entry in entries for change in entry["o"].get("applyOps", [entry]) if change["op"] == "i"]

    def fail_one(self, number):
        """A view cannot be written."""
        self.refuses_failing = True
        self.client.d.command("create", self.name + "_view", viewOn=self.name)
        self.divert(number, "collection", self.name + "_view")

    def recreate(self):
        self.collection.drop()

    def fail_commands(self, commands, code):
        self.cell.addCleanup(self.stop_failing)
        self.client.admin.command("configureFailPoint", "failCommand", mode="alwaysOn", data={"failCommands": commands, "errorCode": code})

    def stop_failing(self):
        self.client.admin.command("configureFailPoint", "failCommand", mode="off")

    @contextlib.contextmanager
    def full(self):
        self.fail_commands(["insert", "update"], OUT_OF_DISK_SPACE)
        yield
        self.stop_failing()

    def set_password(self, password):
        self.client.admin.command("updateUser", "bob", pwd=password)


class Queue(Collection):
    input_row = 'mongodb: {url: "mongodb://m", database: d, collection: c, consume: delete}'
    output_row = 'mongodb: {url: "mongodb://m", database: d, collection: c}'
    is_main = True
    long_faults = ("input_server_crash", "input_replaced_secret", "input_pause", "input_recreated_while_stopped")
    expire = NO_RETENTION
    restore = NO_POSITION
    options = {"consume": "delete", "lease": "3s"}


class Capture(Collection):
    input_row = 'mongodb: {url: "mongodb://m", database: d, collection: c}'
    output_row = 'mongodb: {url: "mongodb://m", database: d, collection: c, key: id, on_duplicate: ignore}'
    stops_at_gap = "on_gap|mqbridge checkpoint"

    def output(self):
        return self.config(key="n", on_duplicate="ignore")

    def expire(self):
        """Overrunning the oplog takes gigabytes, so a fail point gives the server's response to that."""
        self.fail_commands(["getMore", "aggregate"], HISTORY_LOST)


class CaptureNew(Collection):
    input_row = 'mongodb: {url: "mongodb://m", database: d, collection: c, start: latest, resume: false}'
    is_durable = False
    expire = recreate = restore = NO_HISTORY
    options = {"start": "latest", "resume": False}


class Mirror(Collection):
    output_row = 'mongodb: {url: "mongodb://m", database: d, collection: c, mirror: true}'
    stops_at_refusal = True
    apply_in_part = NotApplicable("a mirror stops at a refused change instead of storing a dead letter")

    def output(self):
        return self.config(mirror=True, key="n")
