"""Redis, or Valkey among the current servers, through redis-py."""

import contextlib

import bridge
import databases
import redis
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, NO_SEQUENCE, Endpoint, NotApplicable


def serve(link):
    kind = databases.Valkey if servers.CURRENT else databases.Redis
    return kind(f"proto-max-bulk-len 1mb\nuser bob on >{FIRST_PASSWORD} ~* &q* +@all", front=link.port)


class Stream(Endpoint):
    input_row = output_row = "redis_streams: {url: r, stream: s}"
    is_main = True
    oversize = 1_100_000

    def create(self):
        self.client = self.cell.enterContext(redis.Redis("127.0.0.1", self.server.port))

    def input(self):
        return self.server.input(self.name, **self.login())

    def output(self):
        return self.server.output(self.name, **self.login())

    def write(self, payloads):
        pipeline = self.client.pipeline()
        for payload in payloads:
            pipeline.xadd(self.name, {"payload": payload})
        pipeline.execute()

    def apply_in_part(self):
        """The server has a result for each message of a request."""

    def read(self):
        return [fields[b"payload"] for _, fields in self.client.xrange(self.name)]

    def fail_one(self, number):
        """Its stream has used the last possible id."""
        self.refuses_failing = True
        self.client.xadd(self.name + "-ended", {"payload": ""}, f"{2**64 - 1}-{2**64 - 1}")
        self.divert(number, "stream", self.name + "-ended")

    def expire(self):
        self.client.xtrim(self.name, 10, approximate=False)

    def recreate(self):
        self.client.delete(self.name)

    @contextlib.contextmanager
    def full(self):
        self.client.config_set("maxmemory", 1)
        try:
            yield
        finally:
            self.client.config_set("maxmemory", 0)

    @contextlib.contextmanager
    def fail_all(self):
        self.client.config_set("min-replicas-to-write", 1)
        try:
            yield
        finally:
            self.client.config_set("min-replicas-to-write", 0)

    def set_password(self, password):
        self.client.execute_command("ACL", "SETUSER", "bob", "resetpass", ">" + password)
        config = self.server.folder / "extra.conf"
        config.write_text(config.read_text().replace(self.cell.secrets["password"], password))


class List(Stream):
    input_row = output_row = "redis_list: {url: r, list: l}"
    expire = recreate = restore = NO_SEQUENCE

    def input(self):
        return self.output(redelivery_timeout="2s")

    def output(self, **options):
        return {"redis_list": {"url": self.server.url(), "list": self.name} | self.login() | options}

    def write(self, payloads):
        self.client.rpush(self.name, *payloads)

    def read(self):
        return self.client.lrange(self.name, 0, -1)

    def fail_one(self, number):
        """Its key has another type."""
        self.refuses_failing = True
        self.client.set(self.name + "-text", "")
        self.divert(number, "list", self.name + "-text")


class Channel(Stream):
    input_row = output_row = "redis_pubsub: {url: r, channel: c}"
    is_main = is_durable = False
    expire = recreate = restore = NO_HISTORY
    full = NotApplicable("the server stores nothing, and drops a slow subscriber instead of refusing a publisher")
    fail_all = NotApplicable("a server that refuses writes still accepts PUBLISH")

    def create(self):
        super().create()
        self.subscriber = self.cell.enterContext(self.client.pubsub())
        self.subscriber.subscribe(self.name)
        self.read()

    def input(self):
        return {"redis_pubsub": {"url": self.server.url(), "channel": self.name} | self.login()}

    output = input

    def write(self, payloads):
        for payload in payloads:
            self.client.publish(self.name, payload)

    def read(self):
        self.subscriber.ping()
        while (event := self.subscriber.get_message(timeout=bridge.PATIENCE))["type"] != "pong":
            if event["type"] == "message":
                self.arrived.append(event["data"])
        return list(self.arrived)

    def crash_server(self):
        super().crash_server()
        self.create()

    def fail_one(self, number):
        """The user may not publish to its channel."""
        self.refuses_failing = True
        self.divert(number, "channel", "denied")
