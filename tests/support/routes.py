"""routes: hosts whose routes are given as dictionaries, between files and the server of a test."""
import itertools
import json
import os
import pathlib
import re
import statistics
import unittest
import uuid
from unittest import mock

import bridge
import servers

LONG = bool(os.environ.get("MQB_LONG"))
WITHOUT_OPERATION = {"metadata": {"remove": ["postgres.operation", "mysql.operation", "mongodb.operation"]}}
WITHOUT_DELETES = {"filter": "(meta['postgres.operation'] ?? meta['mysql.operation']) != 'delete'"}
only_current = unittest.skipUnless(servers.CURRENT, "runs in ./dev ci current")


def only_newest(kind):
    return unittest.skipUnless(kind.is_newest, f"the oldest supported {kind.__name__} lacks this feature")


def numbers(count, first=0):
    return [str(n) for n in range(first, first + count)]


def file(path, **more):
    return {"file": {"path": str(path), "format": "lines"} | more}


def is_capture(source):
    """Of changes, by the type and the options of an input."""
    inputs = {name: options for name, options in source.items() if isinstance(options, dict)} if isinstance(source, dict) else {}
    return any(
        (name in ("postgres_cdc", "mysql_cdc", "mongodb") or "publication" in options) and not options.get("consume")
        for name, options in inputs.items()
    )


def payloads_of(source, target):
    """A test that reads a capture into a file of lines wants each change as its payload, which a route has to ask for."""
    if not is_capture(source) or not target or target.get("file", {}).get("format") != "lines":
        return target
    return target | {"steps": [*target.get("steps", []), WITHOUT_OPERATION]}


def accepting_any_payload(target):
    """A test that collects payloads in a file of lines also wants the empty ones, and those with a line break."""
    if not target or target.get("file", {}).get("format") != "lines":
        return target
    return target | {"file": {"verbatim": True} | target["file"]}


def route(source, target, **more):
    target = accepting_any_payload(payloads_of(source, target))
    return {"input": source, "output": {"null": {}} if target is None else target, "reconnect_interval": "1s"} | more


class Case(bridge.Case):
    server = None
    hosts = itertools.count()

    def setUp(self):
        super().setUp()
        self.name = "q" + uuid.uuid4().hex[:12]

    def host(self, *options, **routes):
        """With a state directory of its own."""
        state = f"state{next(self.hosts)}"
        running = self.start("run", self.write(f"{state}.json", json.dumps({"routes": routes}).replace("$", "$$")), "--state-dir", state, *options)
        running.state = state
        return running

    def drain(self, source, target, code=0, **more):
        running = self.host("--drain", r=route(source, target, **more))
        self.assert_ended(running, code)
        return running

    def stop(self, running, code=0):
        running.process.terminate()
        self.assertEqual(running.end(), code, running.text)

    def check(self, source, target, *options):
        return self.bridge("check", self.write("check.json", json.dumps({"routes": {"r": route(source, target)}}).replace("$", "$$")), *options)

    def prepare(self, name=None, server=None):
        """The input and the output of a queue that keeps what is sent to it from now on."""
        server, name = server or self.server, name or self.name
        for ends in (({"static": "x"}, server.output(name)), (server.input(name), None)):
            done = self.check(*ends, "--connect")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        if server.type == "mqtt":  # only a run creates the session
            self.drain(server.input(name), None)
        return server.input(name), server.output(name)

    def append(self, lines, name="in"):
        """An input that goes on where it was, although each host has a state directory of its own."""
        with open(self.folder / name, "a") as to:
            to.writelines(f"{line}\n" for line in lines)
        return file(name, group="g", position_in_state_dir=False)

    def send(self, lines, target, **more):
        return self.drain(self.append(lines, "sent"), target, **more)

    def received(self, source, form="lines", **options):
        self.write("received", "")
        self.drain(source, file("received", format=form), **options)
        return self.lines("received") if form == "lines" else [json.loads(line) for line in self.lines("received")]

    def lines(self, *names):
        paths = [self.folder / name for name in names or ["out"]]
        return [line for path in paths if path.exists() for line in path.read_text().split("\n")[:-1]]

    def scripted(self, *answers):
        return {"scripted": {"script": str(self.write("script.json", json.dumps(answers))), "log": "script.log"}}

    def sends(self):
        """Of the scripted output: milliseconds and payload."""
        return [(float(words[0]), words[2]) for words in (line.split(" ", 2) for line in self.lines("script.log")) if words[1] == "send"]

    def status(self, running, name="r"):
        done = self.bridge("status", "--json", "--state-dir", running.state)
        return json.loads(done.stdout)["routes"].get(name, {}) if done.returncode == 0 else {}

    def until_early_lag(self, source, is_expected):
        """Runs a route whose output never connects, until its lag is as expected."""
        running = self.host(r=route(source, {"memory": {"url": f"unix://{self.folder}/nobody.sock"}}))
        self.until(lambda: (lag := self.status(running).get("lag")) and is_expected(lag))
        self.assertEqual(self.status(running)["received"], 0)
        self.stop(running)

    def assert_lag_omits_nothing(self, running, total):
        """While the route reads a backlog, each message counts as received or as lag."""
        omitted = []

        def is_sampled_to_the_end():
            status = self.status(running)
            if not status.get("lag"):
                return False
            omitted.append(total - status["lag"]["messages"] - status["received"])
            return status["received"] >= total

        self.until(is_sampled_to_the_end)
        self.assertLessEqual(statistics.median_low(omitted), 0, omitted)  # a status does not read its two numbers at the same moment

    def memory_of(self, running):
        """KiB."""
        return int(re.search(r"RssAnon:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])

    def until_state(self, running, state="running", name="r"):
        self.until(lambda: self.status(running, name).get("state") == state)
        return running

    def dead_letters(self, running):
        return json.loads(self.bridge("dlq", "list", "--json", "--state-dir", running.state).stdout)

    def counts(self, running):
        return running.ledgers()["r"].get("counts", {})

    def use_current_library(self, name):
        """Hosts that this test starts from now on use the newer client library, with the OpenSSL that it was built for."""
        libraries = [f"{servers.CACHE}/mosquitto/lib/{one}" for one in ("libcrypto.so.3", "libssl.so.3", name)]
        self.enterContext(mock.patch.dict(os.environ, LD_PRELOAD=":".join(libraries)))

    def assert_weakened(self, source, target, reason):
        """The route warns at connect, and fails if it requires at-least-once delivery."""
        self.assertRegex(self.drain(source, target).text, "delivery is not at least once: .*" + reason)
        self.assertRegex(self.drain(source, target, code=1, require=["at_least_once"]).text, "requires at_least_once, but .*" + reason)

    def assert_all(self, got, wanted, most_repeats=0):
        self.assertEqual((len(set(wanted) - set(got)), len(set(got) - set(wanted))), (0, 0), "missing, foreign")
        self.assertLessEqual(len(got) - len(wanted), most_repeats, "repeats")

    def assert_refused(self, rows):
        """Of each row: side, fields, and what `check` has to say."""
        for side, fields, text in rows:
            with self.subTest(text):
                endpoint = getattr(self.server, side)(self.name, **fields)
                done = self.check(*((endpoint, None) if side == "input" else ({"static": "x"}, endpoint)))
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(text, done.stderr)
