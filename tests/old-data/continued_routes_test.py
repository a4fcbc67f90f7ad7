"""Routes that release 0.5.0 has run on real servers continue under today's program. MQB_EARLIER_BUILD is a build directory of that release:

MQB_EARLIER_BUILD=PATH ctest --test-dir build/test -C earlier_release -R continued_routes
"""

import json
import os
import pathlib
import re
import subprocess
import urllib.request

import bridge
import routes
import servers

EARLIER = pathlib.Path(os.environ["MQB_EARLIER_BUILD"]).resolve()
EARLIER_PROGRAM = {"binary": EARLIER / "bin/mqbridge", "plugins": EARLIER / "plugins"}
TODAYS_PROGRAM = {"binary": bridge.BINARY, "plugins": bridge.PLUGINS}
ROLES = ("reader", "writer")
ROWS_PER_STAGE = 200


def yaml_of(document, indent=""):
    """Block style, in which each option has its own line."""
    return "".join(
        f"{indent}{key}:\n{yaml_of(value, indent + '  ')}" if isinstance(value, dict) else f"{indent}{key}: {json.dumps(value)}\n"
        for key, value in document.items()
    )


def shape_of(value, ignored_key=None):
    """The keys and types of a JSON value, including those of JSON within a string."""
    if isinstance(value, str) and value.startswith("{"):
        return ("text", shape_of(json.loads(value)))
    if isinstance(value, dict):
        return tuple((key, shape_of(member, ignored_key)) for key, member in sorted(value.items()) if key != ignored_key)
    return type(value).__name__


class Continued:
    """The writer copies a file to the server, and the reader copies from there to a file. Each has its own route file and state.

    A subclass gives the options of the reader's input and the writer's output: `as_in_the_manual` with `edition: 2`, and
    `as_in_edition_1`. Both leave as much as possible to defaults."""

    keeps_backlog = True
    announced_key = None  # metadata that a converted route gains, as `check` says of a retired option

    def positions(self):
        """The groups, durables, sessions or queues on the server."""
        return []

    def call(self, program, *arguments):
        environment = bridge.environment() | {"MQB_PLUGIN_PATH": str(program["plugins"])}
        command = [program["binary"], *arguments]
        return subprocess.run(
            command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=bridge.PATIENCE, check=False
        )

    def define(self, wrap, ends, source, target):
        for role, definition in zip(ROLES, ({"input": ends[0], "output": target}, {"input": source, "output": ends[1]}), strict=True):
            self.write(f"{role}.yaml", yaml_of(wrap({self.name: definition})))

    def send(self, program):
        self.append(f'{{"n":"row-{self.sent + number}"}}' for number in range(ROWS_PER_STAGE))
        self.sent += ROWS_PER_STAGE
        done = self.call(program, "run", "writer.yaml", "--drain", "--strict", "--state-dir", "writer")
        self.assertEqual(done.returncode, 0, done.stderr)

    def start_reader(self, program):
        running = bridge.Running(self.folder, ["run", "reader.yaml", "--state-dir", "reader"], **program)
        self.addCleanup(running.close)
        running.state = "reader"
        self.until(lambda: running.wait_a_moment() and self.status(running, self.name).get("state") == "running")
        return running

    def row_numbers(self):
        return [int(re.search(r"row-(\d+)", line)[1]) for line in self.lines("out.jsonl")]

    def run_stage(self, reader, writer, has_backlog=True):
        has_backlog &= self.keeps_backlog
        if has_backlog:
            self.send(writer)
        running = self.start_reader(reader)
        if not has_backlog:
            self.send(writer)
        self.until(lambda: running.wait_a_moment() and len(set(self.row_numbers())) >= self.sent)
        self.stop(running)
        self.assertEqual(sorted(self.row_numbers()), list(range(self.sent)), running.text)
        self.assertNotIn("source_gaps", running.ledgers()[self.name].get("counts", {}), running.text)

    def recorded_positions(self):
        records = [json.loads((self.folder / role / "readers.json").read_text())["routes"][self.name] for role in ROLES]
        return [[(position["source"], position["name"], position["local"]) for position in record] for record in records]

    def begin(self):
        self.sent = 0
        self.run_stage(EARLIER_PROGRAM, EARLIER_PROGRAM, has_backlog=False)
        return self.positions(), self.recorded_positions()

    def remove_key(self, role):
        path = self.folder / f"{role}.yaml"
        text = path.read_text()
        path.write_text(re.sub(r"(?m)^edition: 2.*\n", "", text))
        return text

    def assert_continues(self, positions, ignored_key=None):
        for role in ROLES:
            with_key = self.remove_key(role)
            for command in (["run", "--drain"], ["check", "--connect"]):
                refused = self.call(TODAYS_PROGRAM, *command, f"{role}.yaml", "--state-dir", role)
                self.assertEqual((refused.returncode, "an earlier release has run" in refused.stderr), (2, True), refused.stderr)
            self.write(f"{role}.yaml", with_key)
        self.run_stage(TODAYS_PROGRAM, EARLIER_PROGRAM)
        self.run_stage(TODAYS_PROGRAM, TODAYS_PROGRAM)
        for role in ROLES:
            self.remove_key(role)
        self.run_stage(TODAYS_PROGRAM, TODAYS_PROGRAM)
        self.assertEqual((self.positions(), self.recorded_positions()), positions)
        lines = self.lines("out.jsonl")
        self.assertEqual(len({shape_of(json.loads(line), ignored_key) for line in lines}), 1, lines[::ROWS_PER_STAGE])

    def follow_advice(self, name):
        """Changes the lines as one run of `check` says, and returns its texts."""
        findings = json.loads(self.call(TODAYS_PROGRAM, "check", "--json", name).stdout)["findings"]
        lines = (self.folder / name).read_text().splitlines(keepends=True)
        for finding in findings:
            if finding["severity"] != "error":
                continue
            number = finding["line"] - 1
            if replacement := re.search(r'write "([^"]+)"', finding["text"]):
                lines[number] = re.match(" *", lines[number])[0] + replacement[1] + "\n"
            else:
                self.assertIn("remove this option", finding["text"], "".join(lines))
                lines[number] = ""
        self.write(name, "".join(lines))
        checked = self.call(TODAYS_PROGRAM, "check", name)
        self.assertEqual(checked.returncode, 0, checked.stderr + "".join(lines))
        return "\n".join(finding["text"] for finding in findings)

    def test_a_file_that_followed_the_manual(self):
        source, target = {"file": {"path": "in", "format": "lines"}}, {"file": {"path": "out.jsonl"}}
        self.define(lambda named: {"edition": 2, "routes": named}, self.as_in_the_manual(), source, target)
        self.assert_continues(self.begin())

    def test_a_file_of_edition_1_after_its_conversion(self):
        source = {"file": {"path": "in", "format": "raw", "mode": "group_subscribe", "group_id": "g"}}
        self.define(lambda named: named, self.as_in_edition_1(), source, {"file": {"path": "out.jsonl"}})
        positions, advice = self.begin(), ""
        for role in ROLES:
            unconverted = self.call(TODAYS_PROGRAM, "run", f"{role}.yaml", "--drain", "--state-dir", role)
            self.assertEqual(unconverted.returncode, 2, unconverted.stderr)
            converted = self.call(EARLIER_PROGRAM, "upgrade", "--write", f"{role}.yaml")
            self.assertEqual(converted.returncode, 0, converted.stderr)
            advice += self.follow_advice(f"{role}.yaml")
        if self.announced_key:
            self.assertRegex(advice, f"remove this option; .*{self.announced_key}")
        self.assert_continues(positions, self.announced_key)


class OnServer(Continued):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.create_server())

    def ends(self, source=None, target=None, **both):
        both = {"url": self.server.url()} | both
        return {self.server.type: both | (source or {})}, {self.server.type: both | (target or {})}

    def own(self, names):
        found = sorted({name for name in names if self.name in name})
        self.assertEqual(len(found), 1, found)
        return found


class Kafka(OnServer, routes.Case):
    create_server = servers.Kafka.shared

    def setUp(self):
        from confluent_kafka import admin

        super().setUp()
        self.admin = admin.AdminClient({"bootstrap.servers": self.server.url()})
        self.admin.create_topics([admin.NewTopic(self.name, 3, 1)])[self.name].result(bridge.PATIENCE)

    def as_in_the_manual(self):
        return self.ends(topic=self.name)

    def as_in_edition_1(self):
        return self.ends({"group_id": f"{self.name}-readers"})

    def positions(self):
        return self.own(group.id for group in self.admin.list_groups(timeout=bridge.PATIENCE))


class Nats(OnServer, routes.Case):
    create_server = servers.Nats
    announced_key = "timestamp"

    def as_in_the_manual(self):
        return self.ends(stream=self.name, subject=f"{self.name}.new")

    as_in_edition_1 = as_in_the_manual

    def positions(self):
        monitor = re.search("MONITOR=(.*)", (self.server.folder / "env").read_text())[1]
        with urllib.request.urlopen(f"{monitor}/jsz?consumers=true", timeout=bridge.PATIENCE) as response:
            (account,) = json.load(response)["account_details"]
        (stream,) = (stream for stream in account["stream_detail"] if stream["name"] == self.name)
        (consumer,) = stream["consumer_detail"]
        return [consumer["name"], consumer["created"]]


class Amqp(OnServer, routes.Case):
    create_server = servers.Rabbit.shared

    def as_in_the_manual(self):
        return self.ends({"create": True}, queue=self.name)

    def as_in_edition_1(self):
        return self.ends()

    def positions(self):
        return self.own(self.server.control("list_queues", "name").split())


class Mqtt(OnServer, routes.Case):
    @staticmethod
    def create_server():
        return servers.Mosquitto("log_dest stderr")  # unbuffered

    def as_in_the_manual(self):
        return self.ends(topic=self.name)

    def as_in_edition_1(self):
        return self.ends()

    def positions(self):
        return self.own(name for name in re.findall(r" as (\S+) \(p\d, c0", self.server.log()) if "-out" not in name)


class MongoDbCapture(OnServer, routes.Case):
    create_server = servers.MongoDb
    announced_key = "timestamp"

    def setUp(self):
        import pymongo

        super().setUp()
        self.database = self.enterContext(pymongo.MongoClient(self.server.url()))[self.name]
        self.database.create_collection(self.name)

    def as_in_the_manual(self):
        return self.ends(database=self.name, collection=self.name)

    def as_in_edition_1(self):
        return self.ends({"consume": "capture_all", "cursor_id": "c"}, {"format": "raw"}, database=self.name)

    def positions(self):
        others = sorted(set(self.database.list_collection_names()) - {self.name})
        return [(name, document["_id"]) for name in others for document in self.database[name].find()]


class MongoDbQueue(MongoDbCapture):
    announced_key = None

    def as_in_the_manual(self):
        return self.ends({"consume": "delete"}, {"format": "envelope"}, database=self.name, collection=self.name)

    def as_in_edition_1(self):
        return self.ends({"consume": "consumer"}, database=self.name)


class IbmMqQueue(OnServer, routes.Case):
    create_server = servers.QueueManager

    def ends(self, source=None, target=None, **both):
        self.server.queue(self.name)
        return super().ends(source, target, queue_manager="QM1", channel="APP.SVRCONN", **both)

    def as_in_the_manual(self):
        return self.ends(target={"target": "mq"}, queue=self.name)

    def as_in_edition_1(self):
        return self.ends()


class IbmMqTopic(IbmMqQueue):
    def as_in_the_manual(self):
        return self.ends(target={"target": "mq"}, topic=self.name)

    def as_in_edition_1(self):
        return self.ends({"subscription": self.name}, topic=self.name)

    def positions(self):
        return self.own(name for (name,) in self.server.sql("SELECT name FROM subscriptions"))


class ZeroMq(OnServer, routes.Case):
    create_server = servers.ZeroMq
    keeps_backlog = False

    def as_in_the_manual(self):
        return self.ends({"socket_type": "router", "bind": True}, {"socket_type": "dealer"}, ack=True)

    as_in_edition_1 = as_in_the_manual


class Ipc(Continued, routes.Case):
    keeps_backlog = False

    def as_in_the_manual(self):
        return ({"memory": {"topic": f"ipc://{self.folder}/channel.sock"}},) * 2

    as_in_edition_1 = as_in_the_manual


class Files(Continued, routes.Case):
    def setUp(self):
        super().setUp()
        self.write("between.jsonl", "")

    def as_in_the_manual(self):
        return ({"file": {"path": "between.jsonl"}},) * 2

    def as_in_edition_1(self):
        return {"file": {"path": "between.jsonl", "mode": "group_subscribe", "group_id": "g"}}, {"file": {"path": "between.jsonl"}}

    def positions(self):
        return sorted(self.folder.rglob("*offset*"))


if __name__ == "__main__":
    bridge.main()
