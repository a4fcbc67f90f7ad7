"""The setting `replicas`, and replicas that nobody has declared."""

import json
import re

import bridge
import routes
import servers
from routes import file

QUEUE = {"nats": {"url": "nats://127.0.0.1:9", "stream": "s", "subject": "s.all"}}
STATE = {"url": "postgres://mqb@127.0.0.1:9/state"}
WINDOW = {"size": "1m", "time": "at", "fields": {"n": "count"}, "partitions": 1}
STORED_WINDOW = {"window": WINDOW | {"store": "windows"}}
EXCLUSIVE = "exclusive: true"


def reading(source=QUEUE, *steps, **keys):
    return {"input": source, "steps": list(steps), "output": {"null": {}}} | keys


def deduplication(store):
    return {"deduplication": {"store": store, "key": "${payload:id}", "ttl_seconds": 60}}


class Declared(bridge.Case):
    def assert_check(self, definition, code, text, **settings):
        """An empty text means that nothing is reported about replicas. None removes a setting."""
        document = {"replicas": 3, "state": STATE, "routes": {"r": definition}} | settings
        if definition.get("exclusive"):
            document["coordinator"] = {"etcd": {"url": "http://127.0.0.1:9"}}
        self.write("routes.json", json.dumps({key: value for key, value in document.items() if value is not None}))
        done = self.bridge("check", "routes.json")
        self.assertEqual((done.returncode, "replicas" in done.stderr), (code, bool(text)), done.stderr)
        self.assertIn(text, done.stderr)

    def test_O01_what_only_one_host_may_run_needs_an_exclusive_route(self):
        totals = {"key": "${payload:k}", "into": "t", "fields": {"n": "count"}, "consistency": "single_writer"}
        for definition in (
            reading(QUEUE, STORED_WINDOW),
            reading(QUEUE, {"aggregate": totals}),
            reading(QUEUE, deduplication("memory://")),
            reading({"sqlx": STATE | {"table": "t", "cursor_column": "id", "cursor_id": "c"}}),
            reading(file("in", mode="group_subscribe", group_id="g", position_in_state_dir=True)),
            reading({"mqtt": {"url": "mqtt://127.0.0.1:9", "topic": "t"}}),
        ):
            with self.subTest(definition):
                self.assert_check(definition, 2, EXCLUSIVE)
                self.assert_check(definition, 0, EXCLUSIVE, replicas={"count": 3, "on_conflict": "warn"})
                self.assert_check(definition, 0, "", replicas=1)
                self.assert_check(definition | {"exclusive": True}, 0, "")

    def test_O01_a_local_store_needs_a_state_server(self):
        index = {"association": {"store": "sqlite://index.db?table=t", "reply_queue": "replies"}}
        for definition in (
            reading(output=file("out") | {"steps": [index]}),
            reading(QUEUE, deduplication("seen")),
            reading(QUEUE, STORED_WINDOW, exclusive=True),
        ):
            with self.subTest(definition):
                self.assert_check(definition, 2, "the store is a file, which replicas do not share; name a server", state=None)
                self.assert_check(definition, 0, "")

    def test_O01_an_identity_needs_a_variable(self):
        kafka = {"url": "127.0.0.1:9", "topic": "t", "group_id": "g"}
        for name, code, text in (("a", 2, "on all replicas"), ("${REPLICA:-a}", 0, "")):
            mqtt = {"url": "mqtt://127.0.0.1:9", "client_id": name}
            for definition in (
                reading({"mqtt": mqtt | {"topic": "$$share/g/t"}}),
                reading(output={"mqtt": mqtt | {"topic": "t"}}),
                reading({"kafka": kafka | {"consumer_options": {"group.instance.id": name}}}),
                reading({"kafka": kafka | {"consumer_options": [["group.instance.id", name]]}}),
                reading({"redis_streams": {"url": "redis://127.0.0.1:9", "stream": "s", "consumer_name": name}}),
            ):
                with self.subTest(definition):
                    self.assert_check(definition, code, text)

    def test_O02_local_dead_letters_are_a_warning(self):
        self.assert_check(reading(), 0, "lost with its disk", state=None)

    def test_a_buffer_may_be_local_but_a_position_may_not(self):
        self.assert_check(reading(output={"disk_buffer": {"path": "buffer", "to": file("out")}}), 0, "")
        self.assert_check(reading(file("in", mode="group_subscribe", group_id="g")), 2, "on_conflict: warn")

    def test_invalid_settings(self):
        for value in (0, -1, "many", [3], {}):
            self.assert_check(reading(), 2, "the number of hosts", replicas=value)
        self.assert_check(reading(), 2, "expected fail or warn", replicas={"count": 2, "on_conflict": "no"})
        self.assert_check(reading(), 2, "unknown key", replicas={"count": 2, "warn": True})

    def test_a_route_can_have_the_name(self):
        done = self.bridge("check", self.write("routes.json", json.dumps({"replicas": reading()})))
        self.assertEqual(done.returncode, 0, done.stderr)


class Undeclared(routes.Case):
    def result_ids(self, values, **options):
        self.write("in", "".join(json.dumps({"at": 1_700_000_040, "v": value}) + "\n" for value in values))
        self.write("out", "")
        self.drain(file("in"), file("out", format="json"), steps=[{"window": WINDOW | options}])
        return [json.loads(line)["message_id"] for line in self.lines()]

    def test_O01_equal_results_of_different_events_have_different_ids(self):
        self.assertNotEqual(self.result_ids([1, 1], store="a"), self.result_ids([1, 1], store="b"))
        self.assertNotEqual(self.result_ids([1, 4], in_memory=True), self.result_ids([2, 3], in_memory=True))

    def test_the_same_events_give_the_same_id(self):
        self.assertEqual(self.result_ids([1, 2], in_memory=True), self.result_ids([1, 2], in_memory=True))
        [uninterrupted] = self.result_ids([1, 2], store="a", id="${payload:v}")
        self.assertEqual(self.result_ids([2], store="b", id="${payload:v}", on_drain="keep"), [])
        self.assertEqual(self.result_ids([1], store="b", id="${payload:v}"), [uninterrupted])

    def connections_of_two_outputs(self, **settings):
        """Sends until the broker has seen two client ids, and returns that of each connection."""
        broker = self.enterContext(servers.Mosquitto("log_dest stderr"))  # unbuffered
        for name in "ab":
            source = {"timer": {"interval": "50ms"}}
            document = settings | {"routes": {"r": {"input": source, "output": broker.output(self.name)}}}
            self.start("run", self.write(f"{name}.json", json.dumps(document)), "--state-dir", name)

        def client_ids():
            return re.findall(r" as (mq-bridge-\S+)", broker.log())

        self.until(lambda: len(set(client_ids())) > 1)
        return client_ids()

    def test_O01_mqtt_outputs_have_their_own_ids(self):
        for settings in ({"edition": 2}, {"replicas": 2}):
            self.assertNotIn("mq-bridge-r-out", self.connections_of_two_outputs(**settings))

    def test_O01_an_mqtt_output_of_edition_1_gives_up_a_contested_id(self):
        self.assertEqual(self.connections_of_two_outputs()[0], "mq-bridge-r-out")


if __name__ == "__main__":
    bridge.main()
