"""Hosts with an admin listener, and other programs that a test starts."""

import contextlib
import dataclasses
import http.client
import json
import pathlib
import subprocess

import bridge
import routes
import servers
from routes import file, route

TREE = pathlib.Path(__file__).resolve().parents[2]
TOKEN = "correct-horse-battery-staple"
AUTHORIZED = {"Authorization": f"Bearer {TOKEN}"}


def with_steps(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def copying(source="in", target="out", **output):
    """A route that keeps its position."""
    return route(file(source), file(target, **output))


@dataclasses.dataclass
class Response:
    status: int
    text: str
    headers: http.client.HTTPMessage


def fetch(port, path, headers=None, method="GET", body=None, tls=None):
    if tls:
        link = http.client.HTTPSConnection("localhost", port, timeout=bridge.PATIENCE, context=tls)
    else:
        link = http.client.HTTPConnection("127.0.0.1", port, timeout=bridge.PATIENCE)
    with contextlib.closing(link):
        link.request(method, path, body, headers or {})
        response = link.getresponse()
        return Response(response.status, response.read().decode(), response.headers)


def responds(port, path, **how):
    with contextlib.suppress(OSError):
        return fetch(port, path, **how).status == 200
    return False


def routes_at(port):
    return json.loads(fetch(port, "/routes").text)["routes"]


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.port = servers.free_port()
        self.settings = {"admin": {"metrics_addr": f"127.0.0.1:{self.port}", "token": TOKEN}}
        self.append([])

    def configure(self, definitions, name="routes.json"):
        self.write("new", json.dumps(self.settings | {"routes": definitions})).rename(self.folder / name)

    def launch(self, *arguments):
        """Starts a host whose log nobody has to read."""
        with open(self.folder / "host.log", "ab") as log:
            process = subprocess.Popen([bridge.BINARY, "run", *arguments], cwd=self.folder, env=bridge.environment(), stderr=log)
        self.addCleanup(lambda: (process.kill(), process.wait()))
        return process

    def serve(self, definitions, *options):
        self.configure(definitions)
        return self.wait_until_serving(self.start("run", "routes.json", *options))

    def wait_until_serving(self, running):
        self.until(lambda: running.wait_a_moment() and responds(self.port, "/healthz"))
        return running

    def spawn(self, *command):
        with open(self.folder / f"{pathlib.Path(command[0]).name}.log", "ab") as log:
            process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log)
        self.addCleanup(lambda: (process.kill(), process.wait()))
        return process

    def get(self, path, headers=None, method="GET"):
        return fetch(self.port, path, headers, method)

    def route_status(self, name="r"):
        return routes_at(self.port)[name]

    def wait_for_route(self, name="r", **expected):
        self.until(lambda: expected.items() <= self.route_status(name).items())

    def metrics(self):
        lines = self.get("/metrics").text.splitlines()
        return {line.rpartition(" ")[0]: float(line.rpartition(" ")[2]) for line in lines if not line.startswith("#")}

    def reload(self, *options, code=0):
        done = self.bridge("reload", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done
