"""The setting `replicas`, and replicas that nobody has declared."""

import json
import re

import bridge
import proxy
import routes
import servers
from routes import file, route

QUEUE = {"nats": {"url": "nats://127.0.0.1:9", "stream": "s", "subject": "s.all"}}
STATE = {"url": "postgres://mqb@127.0.0.1:9/state"}
WINDOW = {"size": "1m", "time": "at", "fields": {"n": "count"}, "partitions": 1}
STORED_WINDOW = {"window": WINDOW | {"store": "windows"}}
EXCLUSIVE = "exclusive: true"


def reading(source=QUEUE, *steps, **keys):
    return {"input": source, "steps": list(steps), "output": {"null": {}}} | keys


def deduplication(store):
    return {"deduplication": {"store": store, "key": "${payload:id}", "ttl": "1m"}}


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

    def test_what_only_one_host_may_run_needs_an_exclusive_route(self):
        totals = {"key": "${payload:k}", "into": "t", "fields": {"n": "count"}, "consistency": "single_writer"}
        for definition in (
            reading(QUEUE, STORED_WINDOW),
            reading(QUEUE, {"aggregate": totals}),
            reading(QUEUE, deduplication("memory://")),
            reading({"sqlx": STATE | {"table": "t", "cursor_column": "id", "group": "c"}}),
            reading(file("in", group="g", position_in_state_dir=True)),
            reading({"mqtt": {"url": "mqtt://127.0.0.1:9", "topic": "t"}}),
        ):
            with self.subTest(definition):
                self.assert_check(definition, 2, EXCLUSIVE)
                self.assert_check(definition, 0, EXCLUSIVE, replicas={"count": 3, "on_conflict": "warn"})
                self.assert_check(definition, 0, "", replicas=1)
                self.assert_check(definition | {"exclusive": True}, 0, "")

    def test_a_local_store_needs_a_state_server(self):
        index = {"association": {"store": "sqlite://index.db?table=t", "reply_queue": "replies"}}
        for definition in (
            reading(output=file("out") | {"steps": [index]}),
            reading(QUEUE, deduplication("seen")),
            reading(QUEUE, STORED_WINDOW, exclusive=True),
        ):
            with self.subTest(definition):
                self.assert_check(definition, 2, "the store is a file, which replicas do not share; name a server", state=None)
                self.assert_check(definition, 0, "")

    def test_an_identity_needs_a_variable(self):
        kafka = {"url": "127.0.0.1:9", "topic": "t", "group": "g"}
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

    def test_replicas_of_a_queue_keep_no_order(self):
        kafka = {"kafka": {"url": "127.0.0.1:9", "topic": "t", "group": "g"}}
        for order in ({"require": ["ordered"]}, {"order_by": "${payload:k}"}):
            self.assert_check(reading(**order), 0, "no order between replicas")
            self.assertIn("not ordered", self.bridge("check", "routes.json").stdout)
            self.assertIn("replicas divide the messages of input.nats", self.bridge("explain", "routes.json").stdout)
            self.assert_check(reading(exclusive=True, **order), 0, "")
            self.assert_check(reading(kafka, **order), 0, "")

    def test_local_dead_letters_are_a_warning(self):
        self.assert_check(reading(), 0, "lost with its disk", state=None)

    def test_a_buffer_may_be_local_but_a_position_may_not(self):
        self.assert_check(reading(output={"disk_buffer": {"path": "buffer", "to": file("out")}}), 0, "")
        self.assert_check(reading(file("in", position_in_state_dir=False)), 2, "on_conflict: warn")

    def test_files_need_a_permanent_disk(self):
        replicas = {"count": 1, "on_conflict": "warn", "permanent_paths": [f"{self.folder}/data"]}
        lost = (2, "is lost with its host")
        for name, (code, text) in {"data/q": (0, ""), "data2/q": lost, "data/../q": lost}.items():
            path = f"{self.folder}/{name}"
            for definition in (
                reading(output={"disk_buffer": {"path": path, "to": file("out")}}),
                reading(output={"sled": {"path": path}}),
                reading(output={"dir_spool": {"path": path}}),
                reading(file(path, position_in_state_dir=False)),
                reading({"timer": {"interval": "1s", "group": "c", "checkpoint_store": f"file://{path}"}}),
            ):
                with self.subTest(definition):
                    self.write("routes.json", json.dumps({"replicas": replicas, "state": STATE, "routes": {"r": definition}}))
                    done = self.bridge("check", "routes.json")
                    self.assertEqual(done.returncode, code, done.stderr)
                    self.assertIn(text, done.stderr)
        self.assert_check(reading(QUEUE, STORED_WINDOW), 0, "", replicas=replicas)

    def test_invalid_settings(self):
        self.assert_check(reading(), 2, "absolute paths", replicas={"count": 1, "permanent_paths": ["data"]})
        for value in (0, -1, "many", [3], {}):
            self.assert_check(reading(), 2, "the number of hosts", replicas=value)
        self.assert_check(reading(), 2, "expected fail or warn", replicas={"count": 2, "on_conflict": "no"})
        self.assert_check(reading(), 2, "unknown key", replicas={"count": 2, "warn": True})

    def test_a_route_of_mq_bridge_can_have_the_name(self):
        definition = {"input": {"memory": {"topic": "t"}}, "output": {"null": {}}}
        done = self.bridge("check", self.write("routes.json", json.dumps({"replicas": definition})))
        self.assertEqual(done.returncode, 0, done.stderr)


class Undeclared(routes.Case):
    def result_ids(self, values, is_queued=False, **options):
        self.write("in", "".join(json.dumps({"at": 1_700_000_040, "v": value}) + "\n" for value in values))
        self.write("out", "")
        source = {"dir_spool": {"path": "spool"}} if is_queued else file("in", resume=False)
        if is_queued:
            self.drain(file("in", resume=False), source)
        self.drain(source, file("out", format="envelope_json"), steps=[{"window": WINDOW | options}])
        return [json.loads(line)["message_id"] for line in self.lines()]

    def test_equal_results_of_different_events_have_different_ids(self):
        self.assertNotEqual(self.result_ids([1, 1], is_queued=True, store="a"), self.result_ids([1, 1], is_queued=True, store="b"))
        self.assertNotEqual(self.result_ids([1, 4], store="c"), self.result_ids([2, 3], store="d"))

    def test_result_id_result_gives_equal_results_the_same_id(self):
        [first] = self.result_ids([3, 4], store="a", result_id="result")
        self.assertEqual(self.result_ids([1, 2], in_memory=True, result_id="result"), [first])

    def test_the_same_events_give_the_same_id(self):
        self.assertEqual(self.result_ids([1, 2], store="c"), self.result_ids([1, 2], store="d"))
        [uninterrupted] = self.result_ids([1, 2], store="a", id="${payload:v}")
        self.assertEqual(self.result_ids([2], store="b", id="${payload:v}", on_drain="keep"), [])
        self.assertEqual(self.result_ids([1], store="b", id="${payload:v}"), [uninterrupted])

    def connections_of_two_outputs(self, **settings):
        """Sends until the broker has seen two client ids, and returns that of each connection."""
        broker = self.enterContext(servers.Mosquitto("log_dest stderr"))  # unbuffered
        for name in "ab":
            source = {"timer": {"interval": "50ms"}}
            document = settings | {"routes": {"r": route(source, broker.output(self.name))}}
            self.start("run", self.write(f"{name}.json", json.dumps(document)), "--state-dir", name)

        def client_ids():
            return re.findall(r" as (mq-bridge-\S+)", broker.log())

        self.until(lambda: len(set(client_ids())) > 1)
        return client_ids()

    def test_mqtt_outputs_have_their_own_ids(self):
        self.assertNotIn("mq-bridge-r-out", self.connections_of_two_outputs())

    def test_mqtt_outputs_of_declared_replicas_have_their_own_ids(self):
        self.assertNotIn("mq-bridge-r-out", self.connections_of_two_outputs(replicas=2))

    def test_a_flapping_link_loses_nothing_if_access_depends_on_the_id(self):
        rules = self.write("acl", "topic read #\npattern write %c/#\n")
        broker = self.enterContext(servers.Mosquitto(f"acl_file {rules}"))
        for name, options in {"v5": {}, "v3": {"protocol": "v3"}, "qos0": {"qos": 0}}.items():
            with self.subTest(name):
                self.assert_delivery_after_cuts(broker, name, options)

    def assert_delivery_after_cuts(self, broker, name, options):
        link = self.enterContext(proxy.Proxy())
        link.target = broker.port
        topic = f"mq-bridge-{name}-out/t"
        target = broker.output(topic, url=broker.url(port=link.port), unique_client_id=False, **options)
        definitions = {name: route(self.append([], name), target), "reader": route(broker.input(topic, client_id=name), file("out"))}
        document = {"replicas": {"count": 2, "on_conflict": "warn"}, "routes": definitions}  # as the chart declares them
        running = self.start("run", self.write(f"{name}.json", json.dumps(document)), "--state-dir", f"{name}.state")

        def arrives(text):
            self.append([text], name)
            return running.wait_a_moment() and text in self.lines()

        for cut in range(3):
            self.until(lambda cut=cut: arrives(f"{name}-{cut}"))
            link.cut()
        self.until(lambda: arrives(f"{name}-last"))
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
