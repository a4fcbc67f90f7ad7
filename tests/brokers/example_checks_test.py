"""`check --connect` on each example of the pages of MongoDB, ZeroMQ and IBM MQ, before its routes run and beside them."""

import json
import re
from typing import Any

import bridge
import routes
import servers
import yaml
from routes import file

Options = dict[str, Any]
PLUGINS = servers.HERE.parents[1] / "plugins"


class Examples:
    """Every address of an example is replaced by a local one, and every endpoint of another type by a file."""

    type = ""

    def localize(self, options: Options, side: str) -> Options:
        raise NotImplementedError

    def localized(self, node: Any, side: str = "") -> Any:
        if isinstance(node, list):
            return [self.localized(item, side) for item in node]
        if not isinstance(node, dict):
            return node
        if self.type in node:
            return {self.type: self.localize(node[self.type], side)}
        if side in ("input", "output"):
            return file("in") if side == "input" else file("out", format="envelope")
        return {key: self.localized(value, key) for key, value in node.items()}

    def examples(self) -> list[Options]:
        """The routes of each example, by name."""
        blocks = re.findall(r"(?ms)^```yaml\n(.*?)^```", (PLUGINS / self.type / "README.md").read_text())
        sides = {"input": {}, "output": {}}
        return [block.get("routes") or {"r": sides | block} for block in map(yaml.safe_load, blocks)]

    def assert_connects(self, path: Any) -> None:
        done = self.bridge("check", path, "--connect", "--state-dir", path.stem)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_check_passes_and_leaves_the_running_routes_alone(self) -> None:
        self.write("in", "")
        examples = self.examples()
        self.assertGreaterEqual(len(examples), 4)
        for number, example in enumerate(examples):
            with self.subTest(example):
                path = self.write(f"example{number}.json", json.dumps({"routes": self.localized(example)}))
                self.assert_connects(path)
                running = self.start("run", path, "--state-dir", path.stem)
                running.state = path.stem
                for name in example:
                    self.until_state(running, name=name)
                self.assert_connects(path)
                self.assertEqual({self.status(running, name)["state"] for name in example}, {"running"})
                self.stop(running)
                self.assertNotRegex(running.text, r"reconnect|\berror\b")


class MongoDb(Examples, routes.Case):
    type = "mongodb"

    def setUp(self) -> None:
        super().setUp()
        self.server = self.enterContext(servers.MongoDb())

    def localize(self, options: Options, side: str) -> Options:
        kept = {key: value for key, value in options.items() if key not in ("username", "password", "tls")}
        return kept | {"url": self.server.url(), "database": side}


class IbmMq(Examples, routes.Case):
    type = "ibmmq"

    def setUp(self) -> None:
        super().setUp()
        self.server = self.enterContext(servers.QueueManager())
        self.server.queue("ORDERS")

    def localize(self, options: Options, _side: str) -> Options:
        tls = options.get("tls")
        settings = ("ANY_TLS12_OR_HIGHER", f"{tls['key_repository']}:::{tls['peer_name']}") if tls else ("", "")
        self.server.sql("UPDATE manager SET cipher = ?, keys = ?", *settings)
        return options | {"url": self.server.url()}


class ZeroMq(Examples, routes.Case):
    type = "zeromq"

    def localize(self, options: Options, _side: str) -> Options:
        import zmq  # noqa: PLC0415 - the tests of the other plugins do not need it

        address = f"tcp://127.0.0.1:{servers.free_port()}"
        if "listen" in options:
            return options | {"listen": address}
        context = self.enterContext(zmq.Context())
        self.enterContext(context.socket({"sub": zmq.PUB, "dealer": zmq.ROUTER}[options["socket_type"]])).bind(address)
        return options | {"url": address}


if __name__ == "__main__":
    bridge.main()
