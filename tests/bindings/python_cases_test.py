"""The Python package as its users see it. packages_test.py installs it and runs this file."""

import asyncio
import enum
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import Future

import mqbridge
from mqbridge import Consumer, Message, Publisher, Route

PATIENCE = 60


class Source:
    def __init__(self, values, size=3):
        self.values, self.size, self.commits, self.is_closed = list(values), size, [], False

    def receive_batch(self, most):
        if not self.values:
            raise StopIteration
        batch, self.values = self.values[: min(most, self.size)], self.values[min(most, self.size) :]
        return batch

    def commit(self, dispositions):
        self.commits += dispositions

    def close(self):
        self.is_closed = True


class Sink(list):
    def send_batch(self, messages):
        self.extend(messages)

    def texts(self):
        return [message.text() for message in self]


class Case(unittest.TestCase):
    def register(self, name, target, register=mqbridge.register_endpoint, unregister=mqbridge.unregister_endpoint):
        register(name, lambda *_: target)
        self.addCleanup(unregister, name)
        return {name: {}}

    def route(self, values, on_input=(), on_output=(), **keys):
        self.source, self.sink, self.name = Source(values), Sink(), self.id().rsplit(".", 1)[1]
        ends = {
            "input": self.register("source", self.source) | {"steps": list(on_input)},
            "output": self.register("sink", self.sink) | {"steps": list(on_output)},
        }
        return Route.from_config(ends | keys, self.name)

    def until(self, holds):
        deadline = time.monotonic() + PATIENCE
        while not holds():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)

    def dead_letters(self):
        listed = subprocess.run([os.environ["MQB_BINARY"], "dlq", "list", "--json", "--route", self.name], capture_output=True, check=True)
        return [letter["error"] for letter in json.loads(listed.stdout)]


class Handlers(Case):
    def test_results_are_published_in_order(self):
        results = {"a": b"bytes", "b": "text", "c": {"n": [1]}, "d": None, "e": [Message("x"), Message(b"y")], "f": 7}
        route = self.route(Message(key, {"trace": key}) for key in results).with_handler(lambda message: results[message.text()])
        route.run()
        self.assertEqual(self.sink.texts(), ["bytes", "text", '{"n":[1]}', "x", "y", "7"])
        self.assertEqual(self.sink[0].metadata["trace"], "a")
        self.assertEqual((self.source.commits, self.source.is_closed, route.status()["state"]), (["ack"] * 6, True, "completed"))

    def test_a_batch_of_new_payloads_keeps_the_metadata_of_each_message(self):
        answers = {"a": lambda m: m, "b": lambda _: b"", "c": lambda m: m.with_payload("C"), "d": lambda _: {}, "e": lambda _: Message("E")}
        self.route(Message(key, {"trace": key}) for key in answers).with_handler(lambda message: answers[message.text()](message)).run()
        self.assertEqual(self.sink.texts(), ["a", "", "C", "{}", "E"])
        self.assertEqual([message.metadata.get("trace") for message in self.sink], [*"abcd", None])

    def test_a_message_outlives_its_batch_and_its_metadata_can_change(self):
        kept = []

        def handle(message):
            kept.append(message)
            del message.metadata["old"]
            message.metadata["new"] = "é"
            return message

        self.route(Message(str(n), {"old": "1", "same": "2"}, id=str(n + 1)) for n in range(50)).with_handler(handle).run()
        self.assertEqual([message.text() for message in kept], [str(n) for n in range(50)])
        self.assertEqual(self.sink[9].metadata, {"same": "2", "new": "é", "correlation_id": f"{10:032x}"})
        self.assertEqual(kept[9].id, "00000000-0000-0000-0000-00000000000a")

    def test_a_network_error_makes_a_dead_letter_only_while_other_messages_succeed(self):
        tries = []

        def fetch(message):
            tries.append(message.text())
            if tries.count(message.text()) < 4 or message.text() == "bad":
                raise RuntimeError("cannot fetch") from ConnectionError("down")
            return message

        route = self.route(["bad", "good"]).with_handler(fetch)
        self.assertRaisesRegex(mqbridge.IncompleteError, "1 dead letter$", route.run)
        self.assertEqual(self.sink.texts(), ["good"])

    def test_failures_are_retried_or_dead_lettered_with_the_traceback(self):
        tries, release = [], threading.Event()
        self.addCleanup(release.set)

        def troubled(message):
            tries.append(text := message.text())
            if text == "later" and tries.count(text) == 1:
                raise mqbridge.RetryableError("not yet")
            if text == "hang":
                release.wait()
            if text == "exit":
                sys.exit(3)
            return {"raise": lambda: 1 / 0, "type": object}.get(text, lambda: text)()

        route = self.route(["raise", "hang", "good", "type", "later", "exit"]).with_handler(troubled)
        route.handler_timeout = 2
        self.assertRaisesRegex(mqbridge.IncompleteError, "not everything arrived: 4 dead letters$", route.run)
        self.assertEqual(self.sink.texts(), ["good", "later"])
        raised, hung, wrong_type, exited = self.dead_letters()
        self.assertRegex(raised, r"(?s)ZeroDivisionError.*Traceback.*in troubled")
        self.assertRegex(hung, r"(?s)has not returned within 2 s.*release.wait\(\)")
        self.assertIn("expected a Message, bytes, str or a JSON value", wrong_type)
        self.assertIn("SystemExit", exited)

    def test_dead_letters_are_replayed_only_with_a_handler(self):
        name, config = "masking", {"input": {"file": {"path": "cards.txt"}}, "output": {"file": {"path": "masked.txt"}}}
        pathlib.Path("cards.txt").write_text("4111\nbad\n")
        with self.assertRaises(mqbridge.IncompleteError):
            Route.from_config(config | {"exit_on_empty": True}, name).with_handler(lambda _: 1 / 0).run()
        with self.assertLogs("mqbridge", "WARNING") as logged:
            self.assertEqual(Route.from_config(config, name).replay()["received"], 0)
            self.until(lambda: "which this replay would bypass" in "".join(logged.output))
        status = Route.from_config(config, name).with_handler(lambda message: int(message.text()) % 100).replay()
        self.name = name
        self.assertEqual((status["delivered"], status["rejected"], pathlib.Path("masked.txt").read_text()), (1, 1, "11\n"))
        self.assertEqual(["invalid literal" in one for one in self.dead_letters()], [True])

    def test_by_kind(self):
        messages = [Message.from_json({"n": 1}, {"kind": kind}) for kind in ("add", "other")]
        with self.assertRaises(mqbridge.IncompleteError):
            self.route(messages).add_handler("add", lambda data: data["n"] + 1).run()
        self.assertEqual(self.sink.texts(), ["2"])
        self.assertIn("no handler for the kind 'other'", self.dead_letters()[0])

    def test_by_batch(self):
        def handle(batch):
            return [] if batch[0].text() == "d" else [batch[0].text() * 2, ValueError("no b"), None]

        with self.assertRaises(mqbridge.IncompleteError):
            self.route("abcde").with_batch_handler(handle).run()
        self.assertEqual(self.sink.texts(), ["aa"])
        first, *others = self.dead_letters()
        self.assertEqual(("no b" in first, ["one item for each of the 2 messages, not 0" in one for one in others]), (True, [True, True]))


class Json(unittest.TestCase):
    def test_values_agree_with_the_standard_library(self):
        dice = random.Random(1)
        leaves = [
            None,
            True,
            False,
            0,
            -1,
            2**63 - 1,
            2**63,
            2**64,
            -(2**63) - 1,
            10**40,
            1.0,
            -0.0,
            1e22,
            5e-324,
            "",
            'é"\\\n\0\x7f😀',
            "\b",
        ]

        def value(depth):
            kind, size = dice.randrange(4 if depth < 4 else 2), range(dice.randrange(4))
            if kind < 2:
                return dice.choice(leaves) if kind else dice.random() * 10 ** dice.randrange(-300, 300)
            return [value(depth + 1) for _ in size] if kind == 2 else {str(dice.choice(leaves)): value(depth + 1) for _ in size}

        others = [{1: (2,)}, enum.IntEnum("E", "a").a, json.loads("[" * 200 + "]" * 200)]
        for one in [value(0) for _ in range(2000)] + others:
            text = json.dumps(one, separators=(",", ":"), ensure_ascii=False)
            self.assertEqual(Message.from_json(one).text(), text)
            self.assertEqual(repr(Message(text).json()), repr(json.loads(text)))
        for text in (' {"a": 1, "a": 2} ', '"\\ud800"', "1e400", "NaN", "-0"):
            self.assertEqual(repr(Message(text).json()), repr(json.loads(text)))
        self.assertEqual(Message("\ufeff[1]").json(), [1])

    def test_invalid_values_raise_value_error(self):
        cycle = []
        cycle.append(cycle)
        for one in (float("nan"), "\ud800", cycle):
            self.assertRaises(ValueError, Message.from_json, one)
        for text in (b"", b"{", b"1 2", b'"\xff"'):
            self.assertRaises(ValueError, Message(text).json)


class Extensions(Case):
    def test_a_middleware_on_each_side(self):
        class Marker:
            def __init__(self, _, config):
                self.mark = config["mark"]

            def on_receive(self, messages):
                return [None if one.text() == "drop" else one.with_payload(one.text() + self.mark) for one in messages]

            def on_send(self, messages):
                for one in messages:
                    one.metadata["mark"] = str(self.mark)
                return messages

        mqbridge.register_middleware("marker", Marker)
        route = self.route(["a", "drop", "b"], [{"marker": {"mark": "!"}}], [{"custom": {"name": "marker", "config": {"mark": 5}}}])
        route.run()
        self.assertEqual((self.sink.texts(), self.sink[0].metadata, route.status()["filtered"]), (["a!", "b!"], {"mark": "5"}, 1))

    def test_a_payload_that_a_step_or_a_handler_changes_loses_its_types(self):
        class Changing:
            def on_send(self, messages):
                return [one.with_payload(one.text().replace("a", "x")) for one in messages]

        changing = self.register("changing", Changing(), mqbridge.register_middleware, mqbridge.unregister_middleware)
        route = self.route("abc", [{"types": {"n": "int8"}}], [changing])
        route.with_handler(lambda one: one.with_payload(one.text().replace("b", "x"))).run()
        self.assertEqual(["mqb.types" in one.metadata for one in self.sink], [False, False, True])

    def test_an_application_may_have_its_own_step_called_types(self):
        dropping = type("Dropping", (), {"on_send": lambda _, messages: [None for _ in messages]})()
        self.route("a", on_output=[self.register("types", dropping, mqbridge.register_middleware, mqbridge.unregister_middleware)]).run()
        self.assertEqual(self.sink, [])

    def test_a_retry_keeps_apart_copies_that_differ_in_metadata(self):
        class Passing:
            def on_send(self, messages):
                return messages

        def fail_once(_):
            del self.sink.send_batch
            raise OSError("down")

        passing = self.register("passing", Passing(), mqbridge.register_middleware, mqbridge.unregister_middleware)
        route = self.route(["x"], on_output=[passing]).with_handler(lambda one: [Message("x", {"to": to}, one.id) for to in "ab"])
        self.sink.send_batch = fail_once
        route.run()
        self.assertEqual([one.metadata["to"] for one in self.sink], ["a", "b"])

    def test_nothing_is_acknowledged_while_the_output_fails(self):
        route, failed = self.route("abc"), threading.Event()

        def send_batch(_):
            failed.set()
            raise OSError("down")

        self.sink.send_batch = send_batch
        with route:
            self.assertTrue(failed.wait(PATIENCE))
        self.assertEqual(self.source.commits, ["nack"] * 3)

    def test_an_output_fails_the_messages_for_which_it_returns_an_exception(self):
        route, tries = self.route("abc"), []
        failures = {"a": [mqbridge.NonRetryableError("no a")], "c": [OSError("down")]}

        def send_batch(messages):
            tries.extend(one.text() for one in messages)
            return [failures[one.text()].pop() if failures.get(one.text()) else None for one in messages]

        self.sink.send_batch = send_batch
        self.assertRaises(mqbridge.IncompleteError, route.run)
        self.assertEqual((tries, ["no a" in one for one in self.dead_letters()]), ([*"abcc"], [True]))

    def test_an_output_that_returns_unfinished_work_fails_its_route(self):
        route = self.route("a")
        self.sink.send_batch = lambda messages: [Future() for _ in messages]
        self.assertRaisesRegex(mqbridge.BridgeError, "send_batch must be a plain function", route.run)
        self.assertEqual(self.source.commits, ["nack"])

    def test_a_middleware_on_the_wrong_side_is_reported(self):
        sending = type("Sending", (), {"on_send": lambda _, messages: messages})()
        with self.assertLogs("mqbridge", "WARNING") as logged:
            self.route("a", [self.register("sending", sending, mqbridge.register_middleware, mqbridge.unregister_middleware)]).run()
        self.assertIn("sending has no method on_receive, so it has no effect", "".join(logged.output))

    def test_an_endpoint_that_cannot_work_fails_its_route(self):
        with self.assertRaisesRegex(mqbridge.BridgeError, "has no method receive_batch"):
            Route.from_config({"input": self.register("nothing", Sink()), "output": {"null": {}}}).run()
        with self.assertRaisesRegex(mqbridge.BridgeError, "receive_batch must return a list of messages"):
            self.route([object()]).run()
        with self.assertRaisesRegex(mqbridge.BridgeError, "already provided by the plugin"):
            mqbridge.register_endpoint("file", Sink)

    def test_the_steps_of_an_endpoint_run_from_top_to_bottom(self):
        channel = {"memory": {"topic": "steps"}, "steps": [{"transform": {"expression": f"$root * 10 + {digit}"}} for digit in (1, 2)]}
        with Consumer.from_config(channel) as consumer, Publisher.from_config(channel) as publisher:
            publisher.send_json(9)
            self.assertEqual([message.json() for message in consumer.poll(timeout_ms=PATIENCE * 1000)], [91212])
            consumer.commit()

    def test_through_a_real_broker(self):
        source, target = json.loads(os.environ["MQB_TEST_ENDS"])
        self.route(map(str, range(100)), output=target).with_handler(lambda message: {"n": message.json()}).run()
        with Publisher.from_config(target) as publisher:
            publisher.send_json({"n": 100}, {"from": "python"})
        received = []
        with Consumer.from_config(source) as consumer:
            messages, token = consumer.poll_batch(1, PATIENCE * 1000)
            consumer.nack(token)
            while len(received) < 101:
                received += consumer.poll(timeout_ms=PATIENCE * 1000) or self.fail("no message")
                consumer.commit()
        self.assertEqual(sorted(one.json()["n"] for one in received), list(range(101)))
        self.assertEqual(([one.metadata.get("from") for one in received].count("python"), messages[0].json()), (1, {"n": 0}))


class Configuration(Case):
    def test_a_file_with_several_routes_and_named_endpoints(self):
        pathlib.Path("in.csv").write_text("id\n1\n")
        pathlib.Path("routes.yaml").write_text(
            "endpoints:\n  out: {file: {path: out.jsonl}}\nroutes:\n"
            "  one: {exit_on_empty: true, input: {file: {path: in.csv}}, output: {ref: out}}\n"
            "  two: {input: {file: {pth: x}}, output: {ref: out}}\n"
        )
        Route.from_file("routes.yaml", "one").run()
        with Publisher.from_file("routes.yaml", "out") as publisher:
            publisher.send_batch(["2", b"3"])
        with Consumer.from_str("file: {path: out.jsonl}", until_empty=True) as consumer:
            self.assertEqual([one.text() for one in consumer.poll()], ['{"id":"1"}', "2", "3"])
            consumer.commit()
            self.assertEqual((consumer.poll(), consumer.exhausted), ([], True))
        for name, text in ((None, "name one of the routes: one, two"), ("two", r"routes.yaml:5:\d+: .*pth")):
            with self.assertRaisesRegex(mqbridge.ConfigError, text):
                Route.from_file("routes.yaml", name).start()

    def test_a_file_is_read_by_its_byte_order_mark_or_else_as_utf8(self):
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-32"):
            pathlib.Path("endpoint.yaml").write_text(f"file: {{path: вых-{encoding}.txt}}\n", encoding=encoding)
            with Publisher.from_file("endpoint.yaml") as publisher:
                publisher.send("a")
            self.assertEqual(pathlib.Path(f"вых-{encoding}.txt").read_text(), "a\n")
        pathlib.Path("legacy.yaml").write_text("input: {static: x}\noutput: {file: {path: вых.txt}}\n", encoding="cp1251")
        with self.assertRaisesRegex(mqbridge.ConfigError, "legacy.yaml:2: the text is not valid UTF-8"):
            Route.from_file("legacy.yaml").start()

    def test_a_request_is_answered_by_a_handler(self):
        answering = Route.from_str("input: {memory: {topic: ask}}\noutput: {response: {}}").with_handler(lambda one: one.json() * 2)
        with answering, Publisher.from_config({"memory": {"topic": "ask", "request_reply": True}}) as publisher:
            self.assertEqual(publisher.request_json(21).json(), 42)
        with self.assertRaisesRegex(mqbridge.BridgeError, "closed"):
            publisher.send("late")


class Exit(unittest.TestCase):
    PROGRAM = """
import mqbridge, threading, time
class Source:
    def receive_batch(self, most): return ["x"]
    def commit(self, dispositions): print(dispositions[0], flush=True)
    def close(self): print("closed", flush=True)
mqbridge.register_endpoint("source", lambda *_: Source())
route = mqbridge.Route.from_config({"input": {"source": {}}, "output": {"null": {}}, "shutdown_timeout": "%dms"})
"""

    def start(self, rest, timeout_ms=30_000):
        environment = {key: value for key, value in os.environ.items() if key != "MQB_STATE_DIR"}
        process = subprocess.Popen(
            [sys.executable, "-c", self.PROGRAM % timeout_ms + rest],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            env=environment,
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def test_ctrl_c_stops_the_route_first(self):
        process = self.start("import signal\nsignal.signal(signal.SIGINT, signal.default_int_handler)\nroute.run()")
        self.assertEqual(process.stdout.readline(), "ack\n")
        process.send_signal(signal.SIGINT)
        self.assertRegex(process.stdout.read(), r"(?s)closed\n.*KeyboardInterrupt")
        self.assertEqual(process.wait(PATIENCE), -signal.SIGINT)

    def test_ctrl_c_while_the_route_is_starting_stops_it_first(self):
        rest = """
connected, request = threading.Event(), mqbridge._runtime.Runtime.request
Source.receive_batch = lambda *_: connected.set() or ["x"]
def interrupted(self, header, *more):
    request(self, header, *more)
    if header["op"] == "deploy":
        connected.wait()
        raise KeyboardInterrupt
mqbridge._runtime.Runtime.request = interrupted
"""
        for call in ("route.run()", "route.start()", "with route: pass"):
            with self.subTest(call):
                self.assertRegex(self.start(rest + call).communicate(timeout=PATIENCE)[0], r"(?s)closed\n.*KeyboardInterrupt")

    def test_the_interpreter_exits_while_a_handler_hangs(self):
        rest = "inside = threading.Event()\nroute.with_handler(lambda _: inside.set() or time.sleep(999)).start()\ninside.wait()"
        process = self.start(rest, timeout_ms=200)
        output = process.communicate(timeout=PATIENCE)[0]
        self.assertEqual((process.returncode, "ack" in output.split(), "closed" in output.split()), (0, False, True), output)


class Language(Case):
    def program(self, text):
        command = [sys.executable, "-c", f"from mqbridge import *\n{text}"]
        environment = os.environ | {"MQB_STATE_DIR": self.id()}
        return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def test_options_have_the_defaults_of_the_manual(self):
        steps = [{"transform": "{id: id + 1}"}, {"transform": "{id: id * 10}"}]
        with Publisher.from_config({"file": {"path": "defaults.jsonl"}, "steps": steps}) as publisher:
            publisher.send_json({"id": 1})
        route = {"input": {"file": {"path": "defaults.jsonl"}}, "output": {"file": {"path": "defaults.csv"}}, "exit_on_empty": True}
        for _ in range(2):
            Route.from_config(route, "defaults").run()
        self.assertEqual(pathlib.Path("defaults.csv").read_text(), "id\n20\n")
        self.assertEqual(self.program("Publisher.from_str('stdout: {}').send_json([1])").stdout, "[1]\n")

    def test_errors_name_the_calls_of_the_package(self):
        for key, value, text in (
            ("plugins", ["a.so"], r"use configure\(plugin_dirs="),
            ("state_dir", "a", r"use configure\(state_dir="),
            ("log", {"level": "info"}, r"use init_logging"),
            ("reconnect_interval_ms", 1000, r'write "reconnect_interval: 1s".*configure\(dialect="mq-bridge"\)'),
        ):
            with self.subTest(key), self.assertRaisesRegex(mqbridge.ConfigError, text):
                Route.from_config({"input": {"static": "a"}, "output": {"null": {}}, key: value}).start()

    def test_a_mark_selects_the_dialect_of_mq_bridge(self):
        middlewares = [{"transform": {"expression": f"$root * 10 + {digit}"}} for digit in (1, 2)]
        with (
            self.assertLogs("mqbridge", "INFO") as logged,
            Publisher.from_config({"file": {"path": "marked.jsonl"}, "middlewares": middlewares}) as publisher,
        ):
            publisher.send_json(9)
            self.until(lambda: "read in mq-bridge's dialect" in "".join(logged.output))
        ends = {"input": {"file": {"path": "marked.jsonl"}}, "output": {"file": {"path": "marked.txt", "format": "raw"}}}
        Route.from_config({"marked": ends | {"exit_on_empty": True}}).run()
        self.assertIn("message_id", json.loads(pathlib.Path("marked.jsonl").read_text()))
        self.assertEqual(pathlib.Path("marked.txt").read_text(), "921\n")

    def test_configure_selects_the_dialect_of_mq_bridge(self):
        done = self.program("""
configure(dialect="mq-bridge")
ends = {"input": {"memory": {"topic": "orders"}}, "output": {"file": {"path": "dialect.jsonl"}}}
document = {
    "publishers": {"first": {"memory": {"topic": "orders", "capacity": "${SIZE:-5}"}}},
    "consumers": {"last": {"file": {"path": "dialect.jsonl"}}},
    "routes": {"copy": ends | {"startup_timeout_ms": 9000}},
}
with Route.from_config(document, "copy"), Publisher.from_config(document, "first") as publisher:
    publisher.send_json(1, {"kind": "order"})
with Consumer.from_config(document, "last") as consumer:
    print(consumer.poll()[0].metadata["kind"])
""")
        self.assertEqual(done.stdout, "order\n", done.stderr)
        self.assertIn('ValueError: dialect must be "mq-bridge"', self.program("configure(dialect='bento')").stderr)

    def test_the_dialect_takes_a_default_from_the_name_of_a_lone_route(self):
        url = json.loads(os.environ["MQB_TEST_ENDS"])[0]["nats"]["url"]
        with Consumer.from_config({"nats": {"url": url, "subject": "lone", "jetstream": False}}) as consumer:
            output = {"nats": {"url": url, "no_jetstream": True}, "middlewares": []}
            with Route.from_config({"input": {"static": "a"}, "output": output, "batch_size": 1}, "lone"):
                self.assertEqual(len(consumer.poll(1, PATIENCE * 1000)), 1)

    def test_what_an_earlier_release_has_run_needs_the_edition_once(self):
        route = "Route.from_config({'input': {'static': {'body': 'a', 'count': 1}}, 'output': {'stdout': {}}, %s}, 'orders').run()"
        publisher = "Publisher.from_config({'stdout': {}, %s}).send('a')"
        for call in (route, publisher):
            for stated in ("configure(edition=2)\n" + call % "", call % "'edition': 2"):
                with self.subTest(stated):
                    self.assertEqual(self.program(call % "").stdout, "a\n")
                    shutil.rmtree(pathlib.Path(self.id(), "route-origins"))  # an earlier release leaves no marks
                    refused = self.program(call % "")
                    self.assertEqual(refused.stdout, "")
                    self.assertRegex(refused.stderr, r"ConfigError: .*an earlier release has run it.*configure\(edition=2\)")
                    self.assertEqual([self.program(text).stdout for text in (stated, call % "")], ["a\n"] * 2)
            shutil.rmtree(self.id())

    def test_edition_1_is_an_error_that_names_the_step(self):
        self.assertRegex(self.program("configure(edition=1)").stderr, r"ValueError: edition 1 is no longer supported.*0\.5\.0")
        with self.assertRaisesRegex(mqbridge.ConfigError, r"edition: 1 is no longer supported.*0\.5\.0"):
            Publisher.from_config({"edition": 1, "null": {}})


class Channels(unittest.TestCase):
    def test_one_thread_sends_to_a_channel_and_then_polls_it(self):
        queue = {"memory": {"topic": "own"}}
        with Publisher.from_config(queue) as publisher, Consumer.from_config(queue) as consumer:
            publisher.send_json(1)
            self.assertEqual([message.json() for message in consumer.poll(timeout_ms=PATIENCE * 1000)], [1])
            consumer.commit()

    def test_a_send_waits_for_a_route_that_starts_after_its_publisher(self):
        queue, handled = {"memory": {"topic": "later"}}, []
        route = Route.from_config({"input": queue, "output": {"null": {}}}, "later").with_handler(handled.append)
        publisher = Publisher.from_config(queue)
        with route, publisher:
            for count in range(1, 101):
                publisher.send("a")
                self.assertEqual(len(handled), count)

    def test_a_send_waits_for_a_consumer_on_another_thread(self):
        queue = {"memory": {"topic": "threads"}}
        with Consumer.from_config(queue) as consumer, Publisher.from_config(queue, timeout_ms=1500) as publisher:
            reader = threading.Thread(target=consumer.poll, kwargs={"timeout_ms": 0})
            reader.start()
            reader.join()
            with self.assertRaisesRegex(mqbridge.RetryableError, "no reader has settled it.*ack: false"):
                publisher.send("a")

    def test_an_asynchronous_send_waits_while_another_task_could_poll(self):
        async def main():
            await asyncio.create_task(publisher.send_async("a"))

        queue = {"memory": {"topic": "tasks"}}
        with (
            Consumer.from_config(queue),
            Publisher.from_config(queue, timeout_ms=1500) as publisher,
            self.assertRaisesRegex(mqbridge.RetryableError, "no reader has settled it"),
        ):
            asyncio.run(main())

    def test_the_only_task_sends_through_a_route_and_then_polls(self):
        async def main():
            first, last = {"memory": {"topic": "first"}}, {"memory": {"topic": "last"}}
            route = Route.from_config({"input": first, "output": last}, "double").with_handler(lambda one: asyncio.sleep(0, 2 * one.json()))
            async with route, Publisher.from_config(first) as publisher, Consumer.from_config(last) as consumer:
                await publisher.send_json_async(21)
                self.assertEqual([message.json() for message in await consumer.poll_async(timeout_ms=PATIENCE * 1000)], [42])
                await consumer.commit_async()

        asyncio.run(main())

    def test_a_file_consumer_continues_from_the_position_of_its_group(self):
        def read(group):
            with Consumer.from_config({"file": {"path": "grouped.txt", "group": group}}, until_empty=True) as consumer:
                lines = [message.text() for message in consumer.poll(timeout_ms=PATIENCE * 1000)]
                consumer.commit()
            return lines

        pathlib.Path("grouped.txt").write_text("a\n")
        self.assertEqual(read("first"), ["a"])
        with pathlib.Path("grouped.txt").open("a") as file:
            file.write("b\n")
        self.assertEqual(read("first"), ["b"])
        self.assertEqual(read("second"), ["a", "b"])

    def test_a_consumer_does_not_name_a_position_after_its_label(self):
        source = json.loads(os.environ["MQB_TEST_ENDS"])[0]["nats"]
        with self.assertRaisesRegex(mqbridge.ConfigError, 'group: is missing; set it, because only a route under "routes"'):
            Consumer.from_config({"nats": {"url": source["url"], "stream": "label", "subject": "label.a"}})


if __name__ == "__main__":
    unittest.main()
