"""Default routes, run by users who have exactly the ACLs of the plugin's page, on topics that an administrator made."""

import base64
import json
import os
import pathlib
import re
import subprocess
from collections.abc import Iterator
from typing import Any

import bridge
import option_routes
import servers
from confluent_kafka import Producer, admin
from permissions import permission_blocks

PARTS = ("input", "output", "transactions", "state")
LIMIT = 2_097_164
Options = dict[str, Any]


def listed_acls() -> Iterator[tuple[str, str, str]]:
    """The part, the operation and the resource options of each ACL on the page."""
    for part, block in zip(PARTS, permission_blocks("kafka"), strict=True):
        for command in block.replace("\\\n", " ").splitlines():
            start = "kafka-acls.sh --bootstrap-server localhost:9092 --add --allow-principal User:bridge"
            words = " ".join(command.split())
            assert words.startswith(start), command
            resource = re.sub(r" --operation \w+", "", words.removeprefix(start)).strip()
            yield from ((part, operation, resource) for operation in re.findall(r"--operation (\w+)", words))


def without(operation: str, resource: str) -> str:
    """The name of the user who lacks one ACL."""
    return re.sub(r"\W+", "", f"without {operation} {resource.split(' --resource-pattern-type')[0]}")


ACLS = list(listed_acls())
# The parts of the page that each user has. All others have each ACL but one.
USERS = {"reader": ["input"], "writer": ["output"], "copier": PARTS[:3], "stamper": ["output", "state"]}
LACKING = [without(operation, resource) for _, operation, resource in ACLS]
# What the page lists as optional, and topics for single tests.
FURTHER = [
    "User:requester --operation Write --topic requests",
    "User:requester --operation Read --topic requests.replies",
    "User:responder --operation Read --topic requests --group billing",
    "User:responder --operation Write --topic requests.replies",
    "User:groupless --operation Read --topic orders",
    "User:producer --operation Write --topic own- --resource-pattern-type prefixed",
    "User:producer --operation Write --transactional-id mqbridge- --resource-pattern-type prefixed",
    "User:producer --operation All --topic mqbridge-state- --resource-pattern-type prefixed",
    "User:producer --operation Read --topic source- --group source- --resource-pattern-type prefixed",
    "User:creator --operation Write --operation Create --operation DescribeConfigs --topic created",
    "User:describer --operation Describe --topic invoices --group billing",
    "User:describer --operation Read --topic orders",
    "User:halfcopier --operation Read --topic orders --topic invoices --group billing",
    "User:halfcopier --operation Write --topic another",
    "User:halfcopier --operation Write --transactional-id mqbridge-billing- --resource-pattern-type prefixed",
]


def acl_commands() -> Iterator[str]:
    for part, operation, resource in ACLS:
        users = [user for user, parts in USERS.items() if part in parts]
        users += [user for user in LACKING if user != without(operation, resource)]
        yield " ".join(f"--allow-principal User:{user}" for user in users) + f" --operation {operation} {resource}"
    yield from (f"--allow-principal {words}" for words in FURTHER)


class Permissions(option_routes.Case):
    server: servers.Kafka
    login_port: int
    client: Options

    @classmethod
    def setUpClass(cls) -> None:
        cls.server, cls.login_port = servers.Kafka(), servers.free_port()
        users = {*USERS, *LACKING, *(words.split()[0].removeprefix("User:") for words in FURTHER)}
        passwords = " ".join(f'user_{user}="sesame"' for user in users)
        listener = f"L://127.0.0.1:{cls.login_port}"
        (cls.server.folder / "extra.conf").write_text(f"""advertised.listeners=PLAINTEXT://{cls.server.url()},{listener}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,L:SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.l.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required {passwords};
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
""")
        cls.server.environ["MQB_KAFKA_LISTENER"] = listener
        cls.enterClassContext(cls.server)
        cls.client = {"bootstrap.servers": cls.server.url(), "log_level": 0}
        program = pathlib.Path(__file__).with_name("AclCommands.java")
        java = ["java", "-XX:TieredStopAtLevel=1", "-cp", servers.Kafka.class_path(), str(program), cls.server.acl_command]
        commands = "".join(f"--bootstrap-server {cls.server.url()} --add {words}\n" for words in acl_commands())
        done = subprocess.run(java, input=commands, text=True, capture_output=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        cls.create("orders", "invoices", "requests", "requests.replies")
        cls.produce("orders", "first")

    @classmethod
    def create(cls, *topics: str) -> None:
        client = admin.AdminClient(cls.client)
        wanted = [admin.NewTopic(topic, 1, 1, config={"max.message.bytes": str(LIMIT)}) for topic in topics]
        for result in client.create_topics(wanted, operation_timeout=bridge.PATIENCE).values():
            result.result()

    @classmethod
    def produce(cls, topic: str, *values: str) -> None:
        producer = Producer(cls.client | {"message.max.bytes": 2 * LIMIT})
        producer.list_topics(topic, bridge.PATIENCE)
        for value in values:
            producer.produce(topic, value)
        assert producer.flush(bridge.PATIENCE) == 0

    def stored(self, topic: str) -> list[str]:
        command = ["kcat", "-Ceq", "-X", "fetch.wait.max.ms=10", "-b", self.server.url(), "-t", topic]
        return subprocess.run(command, capture_output=True, text=True, timeout=bridge.PATIENCE, check=True).stdout.split()

    def endpoint(self, user: str, topic: str, **options: Any) -> Options:
        login = {"username": user, "password": "sesame", "producer_options": {"security.protocol": "sasl_plaintext"}}
        return {"kafka": {"url": f"127.0.0.1:{self.login_port}", "topic": topic, "connect_timeout": "30s"} | login | options}

    def reading(self, user: str) -> pathlib.Path:
        return self.write_route(self.endpoint(user, "orders", group="billing"))

    def writing(self, user: str, **options: Any) -> pathlib.Path:
        return self.write_route(self.source_of(self.name), self.endpoint(user, "invoices"), **options)

    def copying(self, user: str) -> pathlib.Path:
        self.produce("orders", self.name)
        return self.write_route(self.endpoint(user, "orders", group="billing"), self.endpoint(user, "invoices"), require=["exactly_once"])

    def stamping(self, user: str, topic: str = "invoices", *lines: str) -> pathlib.Path:
        source = self.write("in", "".join(f"{line}\n" for line in lines or [self.name]))
        target = self.endpoint(user, topic, exactly_once_scope=self.name + user)
        return self.write_route({"file": {"path": str(source), "format": "lines"}}, target, require=["exactly_once"])

    def assert_check(self, path: pathlib.Path, error: str = "") -> None:
        done = self.bridge("check", "--connect", "--state-dir", "state", path)
        self.assertEqual(done.returncode, 1 if error else 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout + done.stderr, error or "ok")

    def assert_run_names(self, path: pathlib.Path, error: str) -> None:
        running = self.start("run", path, "--state-dir", f"state-{os.urandom(4).hex()}")
        self.assertTrue(running.wait_for(error), running.text)
        running.process.terminate()
        running.end()

    def test_an_input_needs_no_more_than_the_page_lists(self) -> None:
        self.produce("orders", self.name)
        self.assert_check(self.reading("reader"))
        self.assertNotIn("authorization", self.drain_file(self.reading("reader")).text)
        self.assertIn(self.name, self.lines())
        self.drain_file(self.reading("reader"))
        self.assertEqual(self.lines().count(self.name), 1)

    def test_an_output_needs_no_more_than_the_page_lists(self) -> None:
        self.assert_check(self.writing("writer"))
        log = self.drain_file(self.writing("writer")).text
        self.assertIn(self.name, self.stored("invoices"))
        self.assertEqual(log.count('lacks the optional DescribeConfigs on the topic "invoices"'), 1, log)

    def test_exactly_once_needs_no_more_than_the_page_lists(self) -> None:
        self.drain_file(self.copying("copier"))
        self.assertEqual(self.stored("invoices").count(self.name), 1)
        self.drain_file(self.stamping("stamper"))
        self.assertEqual(self.stored("invoices").count(self.name), 2)

    def test_each_listed_permission_is_needed_and_named(self) -> None:
        routes = {"input": self.reading, "output": self.writing, "transactions": self.copying, "state": self.stamping}
        for part, operation, resource in ACLS:
            with self.subTest(operation=operation, resource=resource):
                kind, name = resource.removeprefix("--").replace("transactional-id", "transactional.id").split()[:2]
                error = rf'(?=.*\b{operation}\b).*{kind} "{name}'
                path = routes[part](without(operation, resource))
                self.assert_run_names(path, error)
                if part in ("input", "output"):
                    self.assert_check(path, error)

    def test_describe_alone_fails_the_check_and_the_run(self) -> None:
        for route, error in ((self.reading, 'needs Read on the group "billing"'), (self.writing, 'needs Write on the topic "invoices"')):
            self.assert_check(route("describer"), error)
            self.assert_run_names(route("describer"), error)
        self.assert_run_names(self.copying("halfcopier"), 'needs Write on the topic "invoices"')

    def test_an_input_that_saves_no_position_needs_no_group(self) -> None:
        path = self.write_route(self.endpoint("groupless", "orders", resume=False))
        self.assert_check(path)
        self.drain_file(path)
        self.assertIn("first", self.lines())

    def test_a_route_without_a_login_is_told_that_it_may_need_one(self) -> None:
        url = f"127.0.0.1:{self.login_port}"
        path = self.write_route({"kafka": {"url": url, "topic": "orders", "connect_timeout": "1s"}})
        self.assert_run_names(path, f"cannot connect to {url}: the broker closed the connection; check whether it needs a login")

    def test_requests_need_no_group(self) -> None:
        source = self.endpoint("responder", "requests", group="billing")
        responder = json.dumps({"routes": {"r": {"input": source, "output": {"response": {}}}}})
        self.start("run", self.write("responder.json", responder), "--state-dir", "responder")
        question = base64.b64encode(os.urandom(1_125_000)).decode()
        path = self.write_route(self.source_of(question), self.endpoint("requester", "requests", request_reply=True))
        self.assert_check(path)
        self.assert_delivered(self.drain_file(path).ledgers()[self.name], 1)
        self.assertTrue(self.stored("requests.replies") == [question])

    def test_create_and_describe_configs_add_what_the_page_says(self) -> None:
        log = self.drain_file(self.write_route(self.source_of("a"), self.endpoint("creator", "created"))).text
        self.assertIn('created the topic "created"', log)
        self.assertNotIn("DescribeConfigs", log)
        missing = self.write_route(self.source_of("a"), self.endpoint("producer", "own-missing"))
        self.assert_check(missing, 'the topic "own-missing" does not exist; create it, or allow the user Create on it')

    def test_the_broker_decides_on_a_record_if_the_limit_is_unknown(self) -> None:
        large, too_large = (base64.b64encode(os.urandom(size)).decode() for size in (1_125_000, 2_400_000))
        lines = ["a", large, too_large, "b"]
        source = f"source-{self.name}"
        self.create(source)
        self.produce(source, "a", large, "b")
        for mode in ("plain", "templated", "ordered", "transactional", "stamped"):
            with self.subTest(mode):
                self.name = f"{source}-{mode}"
                topic = f"own-{self.name}"
                self.create(topic)
                target = self.endpoint("producer", f"${{expr:'{topic}'}}" if mode == "templated" else topic, partition=0)
                if mode == "transactional":
                    path = self.write_route(self.endpoint("producer", source), target, require=["exactly_once"])
                elif mode == "stamped":
                    path = self.stamping("producer", topic, *lines)
                else:
                    path = self.write_route(self.source_of(*lines), target, require=["ordered" if mode == "ordered" else "at_least_once"])
                running = self.drain_file(path)
                self.assertEqual(sorted(map(len, self.stored(topic))), [1, 1, len(large)], running.text)
                letters = [letter["error"] for letter in self.dead_letters(running) if letter["route"] == self.name]
                self.assertEqual(["Message size too large" in error for error in letters], [] if mode == "transactional" else [True])


if __name__ == "__main__":
    bridge.main()
