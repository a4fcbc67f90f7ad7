"""Pulsar and OpenSSH as adapters of the guarantee suite. Apache's client and the server's own files are at the far side."""

import contextlib
import os
import shutil
import sys

import servers
from endpoint import Endpoint, NotApplicable

sys.path.append(servers.CACHE + "/pulsar/client")
import pulsar

assert os.environ.get("GCE_METADATA_HOST") == "no:metadata", (
    "source plugins/bento/environment.sh, which turns off the search for cloud metadata"
)


class PulsarServer(servers.Server):
    type = script = "pulsar"

    def fronted(self):
        listeners = f"direct:pulsar://127.0.0.1:{self.port},proxied:pulsar://127.0.0.1:{self.front}"
        proxied = f"advertisedListeners={listeners}\ninternalListenerName=proxied\n" if self.front != self.port else ""
        return proxied + "maxMessageSize=50000\n"


class OpenSsh(servers.Server):
    type = script = "openssh"

    def home(self):
        return (self.folder / "private").resolve()

    def __exit__(self, *_):
        home = self.home()
        super().__exit__()
        shutil.rmtree(home)


class Pulsar(Endpoint):
    def create(self):
        listener = "direct" if self.server.front != self.server.port else None
        logger = pulsar.ConsoleLogger(pulsar.LoggerLevel.Error)
        client = pulsar.Client(self.server.url(port=self.server.port), listener_name=listener, logger=logger)
        self.cell.addCleanup(client.close)
        client.subscribe(self.name, "bridge").close()
        self.reader = client.create_reader(self.name, pulsar.MessageId.earliest)
        self.producer = client.create_producer(self.name, send_timeout_millis=0)

    def input(self):
        return {"bento": {"pulsar": {"url": self.server.url(), "topics": [self.name], "subscription_name": "bridge"}, "drain_idle": "1s"}}

    def output(self):
        return {"bento": {"pulsar": {"url": self.server.url(), "topic": self.name}}}

    def write(self, payloads):
        for payload in payloads:
            self.producer.send_async(payload.encode(), lambda *_: None)
        self.producer.flush()

    def read(self):
        with contextlib.suppress(pulsar.BrokerMetadataError):  # the broker is recovering, and the caller asks again
            while self.reader.has_message_available():
                self.arrived.append(self.reader.read_next(60_000).data())
        return list(self.arrived)


class Sftp(Endpoint):
    oversize = NotApplicable("a file can have any size")
    extra_repeats = 100  # a file is repeated as a whole
    files = 0

    def create(self):
        self.path = self.server.home() / self.name
        self.path.mkdir()
        self.path.chmod(0o777)

    def login(self, host_key="host_key.pub"):
        return {
            "address": f"127.0.0.1:{self.server.front}",
            "credentials": {
                "username": "bob",
                "private_key_file": f"{self.server.home()}/key",
                "host_public_key": (self.server.home() / host_key).read_text(),
            },
        }

    def once(self, **options):
        return {"sftp": self.login() | {"paths": [f"{self.path}/*.jsonl"], "scanner": {"lines": {}}, "delete_on_finish": True} | options}

    def input(self):
        watcher = {"enabled": True, "minimum_age": "0s", "poll_interval": "100ms"}
        return {"bento": self.once(watcher=watcher) | {"drain_idle": "1s"}}

    def output(self, **options):
        return {"bento": {"sftp": self.login() | {"path": str(self.path) + '/${! json("n") }'} | options}}

    def write(self, payloads):
        self.files += 1
        (self.path / "new").write_text("".join(payload + "\n" for payload in payloads))
        (self.path / "new").rename(self.path / f"{self.files:05}.jsonl")

    def read(self):
        return [path.read_bytes() for path in self.path.glob("[!.]*")]

    def crash_server(self):
        with self.server.down("kill"):
            self.cut()  # sessions outlive the listener
