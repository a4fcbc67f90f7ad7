"""The same route as a command of each program. mqbridge keeps its defaults, and the peers are tuned where that helps them."""

import dataclasses
import json
import pathlib
import urllib.parse

from measuring import Config, Setting
from probing import Queue

EXACTLY_ONCE = "mqbridge, exactly once"
FILES = ("lines", "rows")
BENTO_BATCHES = ("kafka", "redis", "postgres")  # its other outputs send the messages of a batch one by one
BENTO_WINDOW = 1024
# Its outputs for Kafka, NATS and HTTP send only the metadata that is listed. This covers the headers of real_messages.py.
BENTO_HEADERS: Config = {"metadata": {"include_patterns": ["(?i)^(event-|producer|request-|schema-|tenant)"]}}
BENTO_RECORDS: Config = {"key": '${! @kafka_key.or("") }', "compression": "lz4", "max_message_bytes": "2MB", **BENTO_HEADERS}
CLIENT_TLS = {"required": True, "ca_file": "ca.crt"}
SERVER_KEYS = {"cert_file": "server.pem", "key_file": "server.pem"}


def uri(base: str, options: Config) -> str:
    texts = {name: value if isinstance(value, str) else json.dumps(value) for name, value in options.items()}
    return f"{base}?{urllib.parse.urlencode(texts, quote_via=urllib.parse.quote)}" if texts else base


@dataclasses.dataclass
class Route:
    """One of its ends may be a file of 200-byte messages."""

    kind: str
    port: int  # of the server, or of the proxy before it
    source: Queue
    target: Queue
    is_loaded: bool = True
    has_tls: bool = False

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def command(self, setting: Setting, program: str) -> list[str]:
        if program == "Bento":
            return setting.bento({"input": self.bento_input(), "output": self.bento_output()})
        if program == "mq-bridge":
            return setting.mq_bridge(*(self.tuned_kafka_copy() if self.kind == "kafka" else self.copy({}, {})))
        return setting.mqbridge(*(self.exactly_once() if program == EXACTLY_ONCE else self.transfer()), build=program)

    def url(self, queue: Queue) -> str:
        return {
            "http": f"{'https' if self.has_tls else 'http'}://127.0.0.1:{queue.name}",
            "postgres": f"postgres://mqb@{self.address}/postgres",
            "amqp1": f"amqp1://guest:guest@{self.address}",
        }.get(self.kind, f"{self.kind}://{self.address}")

    def options(self) -> tuple[Config, Config]:
        """Of the input and the output, by mq-bridge's names."""
        source, target = self.source.name, self.target.name
        options: dict[str, tuple[Config, Config]] = {
            "kafka": ({"topic": source, "group_id": target}, {"topic": target, "partitions": 4}),
            "nats": ({"stream": source, "subject": f"{source}.all"}, {"stream": target, "subject": f"{target}.all"}),
            "amqp": ({"queue": source}, {"queue": target}),
            "amqp1": ({"queue": source}, {"queue": target}),
            "mqtt": ({"topic": source, "client_id": source}, {"topic": target, "client_id": target}),
            "redis": ({"stream": source, "group": "g", "read_from_start": True}, {"stream": target}),
            "postgres": ({"table": source, "cursor_column": "id"}, {"table": target, "columns": "auto"}),
            "http": ({}, {}),
        }
        reader, writer = options[self.kind]
        if self.kind == "postgres" and self.source.kind not in FILES:  # the distance rows measure the default output
            writer["bulk_copy"] = True
        if self.has_tls:
            reader["tls"] = {"required": True, **SERVER_KEYS} if self.kind == "http" else CLIENT_TLS
            writer["tls"] = CLIENT_TLS
        return reader, writer

    def transfer(self) -> list[str]:
        """The inputs have a group, so that they acknowledge as those of the peers do."""
        reader, writer = self.options()
        if self.kind in ("kafka", "nats", "mqtt"):
            reader["group"] = reader.pop("group_id", None) or reader.pop("client_id", None) or self.target.name
        reader.pop("read_from_start", None)
        return ["transfer", self.endpoint(self.source, reader, "lines"), self.endpoint(self.target, writer, "lines")]

    def copy(self, input_tuning: Config, output_tuning: Config) -> list[str]:
        reader, writer = self.options()
        return ["copy", self.endpoint(self.source, reader | input_tuning), self.endpoint(self.target, writer | output_tuning)]

    def endpoint(self, queue: Queue, options: Config, file_format: str = "raw") -> str:
        return f"file://{queue.name}?format={file_format}" if queue.kind in FILES else uri(self.url(queue), options)

    def tuned_kafka_copy(self) -> list[str]:
        batching = [["linger.ms", "5"]] if self.is_loaded else []
        reader: Config = {"consumer_options": [["fetch.queue.backoff.ms", "10"]]}
        writer: Config = {"producer_options": [["message.max.bytes", "1048588"], ["compression.type", "lz4"], *batching]}
        return [*self.copy(reader, writer), "--batch-size", "10000"]

    def exactly_once(self) -> list[str]:
        ends = {
            "input": {"kafka": {"url": self.address, "topic": self.source.name, "group": self.target.name}},
            "output": {"kafka": {"url": self.address, "topic": self.target.name}},
        }
        pathlib.Path("routes.json").write_text(json.dumps({"routes": {"r": {"require": ["exactly_once"], **ends}}}))
        return ["run", "routes.json", "--drain"]

    def bento_client(self) -> Config:
        clients: dict[str, Config] = {
            "kafka": {"seed_brokers": [self.address]},
            "amqp1": {"urls": [f"amqp://{self.address}"], "sasl": {"mechanism": "plain", "user": "guest", "password": "guest"}},
            "mqtt": {"urls": [f"tcp://{self.address}"]},
            "redis": {"url": self.url(self.target), "body_key": "payload"},
            "postgres": {"driver": "postgres", "dsn": f"{self.url(self.target)}?sslmode=disable", "columns": ["id", "body"]},
            "http": {"url": self.url(self.target)},
        }
        tls = {"tls": {"enabled": True, "root_cas_file": "ca.crt"}} if self.has_tls else {}
        return clients.get(self.kind, {"urls": [self.url(self.target)]}) | tls

    def bento_batching(self) -> Config:
        return {"batching": {"count": 1024, "byte_size": 1 << 20, "period": "5ms"}} if self.is_loaded else {}

    def bento_file_input(self) -> Config:
        """Reading line by line would limit Bento, so it reads blocks of lines, which all have one length."""
        if self.kind not in BENTO_BATCHES:
            return {"file": {"paths": [self.source.name]}}
        with open(self.source.name, "rb") as file:
            block_size = 1024 * len(file.readline())
        return {
            "file": {"paths": [self.source.name], "scanner": {"chunker": {"size": block_size}}},
            "processors": [{"mapping": "root = content().trim()"}, {"unarchive": {"format": "lines"}}],
        }

    def bento_input(self) -> Config:
        source, group = self.source.name, self.target.name
        if self.source.kind in FILES:
            return self.bento_file_input()
        if self.kind == "http":
            return {"http_server": {"address": f"127.0.0.1:{source}", "path": "/"} | (SERVER_KEYS if self.has_tls else {})}
        fetching = {"checkpoint_limit": 100000, "fetch_max_wait": "100ms"} | self.bento_batching()
        inputs: dict[str, tuple[str, Config]] = {
            "kafka": ("kafka_franz", {"topics": [source], "consumer_group": group, **fetching}),
            "nats": ("nats_jetstream", {"subject": f"{source}.all", "durable": group}),
            "amqp": ("amqp_0_9", {"queue": source, "prefetch_count": BENTO_WINDOW}),
            "amqp1": ("amqp_1", {"source_address": f"/queues/{source}", "credit": BENTO_WINDOW}),
            "mqtt": ("mqtt", {"topics": [source], "client_id": source, "clean_session": False}),
            "redis": ("redis_streams", {"streams": [source], "consumer_group": "g", "client_id": "c", "limit": BENTO_WINDOW}),
            "postgres": ("sql_select", {"table": source}),
        }
        name, options = inputs[self.kind]
        return {name: self.bento_client() | options}

    def bento_output(self) -> Config:
        target = self.target.name
        if self.target.kind in FILES:
            joining: Config = {"processors": [{"archive": {"format": "lines"}}]} if self.kind in ("kafka", "redis") else {}
            return {"file": {"path": target}, **joining}
        outputs: dict[str, tuple[str, Config]] = {
            "kafka": ("kafka_franz", {"topic": target, **BENTO_RECORDS}),
            "nats": ("nats_jetstream", {"subject": f"{target}.all", **BENTO_HEADERS}),
            "amqp": ("amqp_0_9", {"exchange": "", "key": target, "persistent": True}),
            "amqp1": ("amqp_1", {"target_address": f"/queues/{target}", "metadata": {"exclude_prefixes": [""]}}),
            "mqtt": ("mqtt", {"topic": target, "client_id": target}),
            "redis": ("redis_streams", {"stream": target} | self.bento_batching()),
            "postgres": ("sql_insert", {"table": target, "args_mapping": "root = [this.id, this.body]"} | self.bento_batching()),
            "http": ("http_client", BENTO_HEADERS),
        }
        name, options = outputs[self.kind]
        in_flight = 64 if self.kind in (*BENTO_BATCHES, "http") else BENTO_WINDOW
        return {name: self.bento_client() | options | {"max_in_flight": in_flight}}
