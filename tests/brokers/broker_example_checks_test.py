"""`check --connect` on each example of the pages of Kafka, RabbitMQ, NATS and MQTT, before its routes run and beside them."""

import json
import re

import bridge
import routes
import servers
from example_checks_test import Examples, Options

OWN_SERVER = re.compile(r"(\w+://)?(localhost|edge|hub)(:\d+)?")


class BrokerExamples(Examples, routes.Case):
    """The examples of managed services and of a leaf node are left out, because they need those. The names in the others are fixed."""

    kind: type[servers.Server]

    @classmethod
    def setUpClass(cls) -> None:
        cls.type = cls.kind.type
        cls.server = cls.enterClassContext(cls.kind())

    def localize(self, options: Options, side: str) -> Options:
        return {name: value for name, value in options.items() if name != "replication_factor"} | {"url": self.server.url()}

    def examples(self) -> list[Options]:
        def is_local(example: Options) -> bool:
            return all(OWN_SERVER.fullmatch(url) for url in re.findall(r'"url": "([^"]*)"', json.dumps(example)))

        return list(filter(is_local, super().examples()))

    def create(self, name: str, **options: object) -> None:
        self.send([], self.server.output(name, **options))


class Kafka(BrokerExamples):
    kind = servers.Kafka

    def setUp(self) -> None:
        super().setUp()
        self.create("orders")


class Rabbit(BrokerExamples):
    kind = servers.Rabbit

    def setUp(self) -> None:
        super().setUp()
        self.create("orders")
        self.create("audit")
        self.create("events", queue_type="stream")


class Nats(BrokerExamples):
    kind = servers.Nats

    def setUp(self) -> None:
        super().setUp()
        self.create("KV_prices", subject="$KV.prices.first", stream_subjects=["$KV.prices.>"])


class Mqtt(BrokerExamples):
    kind = servers.Mosquitto


del BrokerExamples

if __name__ == "__main__":
    bridge.main()
