"""A base for tests that run routes against streams that an administrator has made with nats-py."""

import asyncio
import importlib
import json
import subprocess
import sys
from collections.abc import Awaitable, Callable
from typing import Any

import bridge
import routes
import servers

sys.path.append(f"{servers.CACHE}/clients")
nats = importlib.import_module("nats")

Options = dict[str, Any]


class Case(routes.Case):
    server: Any
    admin_login: Options = {}

    def administer(self, request: Callable[[Any], Awaitable[Any]], server: Any = None) -> Any:
        async def connected() -> Any:
            url = (server or self.server).url()
            async with await nats.connect(url, connect_timeout=bridge.PATIENCE, **self.admin_login) as client:
                return await request(client.jetstream(timeout=bridge.PATIENCE))

        return asyncio.run(connected())

    def add_stream(self, name: str, **settings: Any) -> None:
        self.administer(lambda api: api.add_stream(name=name, subjects=[f"{name}.>"], **settings))

    def update_stream(self, name: str, **settings: Any) -> None:
        """Takes settings that nats-py does not know, and skips the test if the server does not know them either."""
        body = json.dumps({"name": name, "subjects": [f"{name}.>"], **settings}).encode()
        response = self.administer(lambda api: api._api_request(f"$JS.API.STREAM.UPDATE.{name}", body))
        if not settings.keys() <= response["config"].keys():
            self.skipTest("runs on NATS 2.10 or later")

    def add_consumer(self, stream: str, name: str, subject: str) -> None:
        self.administer(lambda api: api.add_consumer(stream, durable_name=name, filter_subject=subject, ack_policy="explicit"))

    def publish(self, subject: str, *payloads: str) -> None:
        async def publish_all(api: Any) -> None:
            for payload in payloads:
                await api.publish(subject, payload.encode())

        self.administer(publish_all)

    def stored(self, stream: str) -> list[str]:
        async def read_all(api: Any) -> list[str]:
            last = (await api.stream_info(stream)).state.last_seq
            return [(await api.get_msg(stream, sequence)).data.decode() for sequence in range(1, last + 1)]

        return list(self.administer(read_all))

    def route_file(self, source: Options, target: Options, **settings: Any) -> str:
        route = {"input": source, "output": target, **settings}
        return str(self.write("billing.json", json.dumps({"routes": {"billing": route}}).replace("$KV", "$$KV")))

    def finish(self, done: subprocess.CompletedProcess[str], code: int) -> str:
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def read(self, options: Options, code: int = 0, **settings: Any) -> str:
        """Drains the input into the emptied file `out`, and returns the log."""
        self.write("out", "")
        path = self.route_file({"nats": options}, routes.file("out"), **settings)
        return self.finish(self.bridge("run", path, "--drain", "--state-dir", "kept"), code)

    def send_lines(self, options: Options, *payloads: str, code: int = 0) -> str:
        name = f"sent{next(self.hosts)}"
        self.write(name, "".join(f"{payload}\n" for payload in payloads))
        path = self.route_file(routes.file(name), {"nats": options})
        return self.finish(self.bridge("run", path, "--drain", "--state-dir", f"{name}.state"), code)

    def check_input(self, options: Options, code: int = 0) -> str:
        return self.finish(self.bridge("check", self.route_file({"nats": options}, routes.file("out")), "--connect"), code)
