"""What `check` and the log say about routes that are valid but will not do what their author expects."""
import json
import os
import shutil
from unittest import mock

import bridge


def file(path, **more):
    return {"file": {"path": path, "format": "lines"} | more}


def memory(topic, **more):
    return {"memory": {"topic": topic} | more}


def feedback(topic):
    """An output that closes a cycle, which it can do only if it does not wait for its reader."""
    return memory(topic, ack=False)


class Case(bridge.Case):
    def check(self, code=0, **routes):
        done = self.bridge("check", self.write("routes.json", json.dumps({"routes": routes})))
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr


class Anchors(Case):
    def test_a_warning_under_an_anchor_is_printed_once(self):
        text = ("a: {input: {file: {path: a.txt}}, output: &out {memory: {topic: '${payload:x}'}}}\n"
                "b: {input: {file: {path: b.txt}}, output: *out}\n")
        self.assertEqual(self.bridge("check", self.write_routes(text)).stderr.count("looks like a template"), 1)


class Cycles(Case):
    def test_each_cycle_is_named(self):
        spool = {"dir_spool": {"path": "spool"}}
        dlq = {"steps": [{"dlq": {"endpoint": feedback("a")}}]}
        for routes, text in (
            ({"r": {"input": spool, "output": {"fanout": [file("out"), {"dir_spool": {"path": "./spool"}}]}}},
             "the route r feeds its own input"),
            ({"r": {"input": memory("a"), "output": file("out") | dlq}}, "the route r feeds its own input"),
            ({"x": {"input": file("a"), "output": file("b")}, "y": {"input": file("b"), "output": memory("c")},
              "z": {"input": memory("c"), "output": file("a")}, "other": {"input": file("b"), "output": {"null": {}}}},
             "the routes x, y, z form a cycle"),
            ({"r": {"input": file("in/*.txt"), "output": file("in/${payload:k}.txt")}}, "feeds its own input"),
        ):
            with self.subTest(text):
                self.assertEqual(self.check(**routes).count(text), 1)

    def test_a_cycle_of_acknowledgements_is_refused_wherever_its_output_stands(self):
        dlq = [{"dlq": {"endpoint": memory("a")}}]
        for keys in ({"steps": dlq}, {"output": file("out") | {"steps": dlq}}, {"dead_letters": {"endpoint": memory("a")}}):
            with self.subTest(keys):
                log = self.check(2, r={"input": memory("a"), "output": file("out")} | keys)
                self.assertIn("endpoint.memory: closes a cycle in which each route would wait for the next", log)

    def test_an_output_that_waits_outside_a_cycle_is_not_refused(self):
        self.check(r={"input": memory("a"), "output": {"fanout": [memory("b"), feedback("a")]}})

    def test_chains_and_guarded_or_disabled_cycles_get_no_warning(self):
        back = {"input": memory("b"), "output": feedback("a")}
        guarded = memory("b") | {"steps": [{"hop_limit": {}}]}
        for other in (back | {"output": memory("c")}, back | {"enabled": False}, back | {"input": guarded}):
            self.assertNotIn("warning", self.check(there={"input": memory("a"), "output": memory("b")}, other=other))

    def run_loop(self, output, *steps):
        seed = {"input": file("in"), "output": memory("loop")}
        self.write("in", '{"n":0}\n')
        loop = {"input": memory("loop") | {"steps": list(steps)}, "output": output}
        return self.start("run", self.write("routes.json", json.dumps({"routes": {"seed": seed, "loop": loop}})))

    def dead_letters(self):
        done = self.bridge("dlq", "list", "--json")
        return json.loads(done.stdout) if done.returncode == 0 else []

    def test_a_circling_message_is_dead_lettered(self):
        running = self.run_loop({"fanout": [file("out"), feedback("loop")]})
        self.until(self.dead_letters)
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)
        (letter,) = self.dead_letters()
        self.assertIn("passed 10000 routes of a cycle", letter["error"])
        self.assertEqual(len((self.folder / "out").read_text().splitlines()), 10000)

    def test_a_stop_finishes_the_messages_in_a_cycle_of_two_routes(self):
        self.write("in", '{"n":0}\n' * 3)
        count = [{"transform": {"expression": "{n: n + 1}"}}]
        back = {"switch": {"when": [{"if": "n < 3000", "to": feedback("a")}], "default": file("out")}}
        routes = {"seed": {"input": file("in"), "output": memory("a")},
                  "there": {"input": memory("a") | {"steps": count}, "output": {"fanout": [memory("b"), file("seen")]}},
                  "back": {"input": memory("b"), "output": back}}
        running = self.start("run", self.write("routes.json", json.dumps({"routes": routes})))
        self.until(lambda: (self.folder / "seen").exists() and (self.folder / "seen").stat().st_size)
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual((self.folder / "out").read_text(), '{"n":3000}\n' * 3)

    def test_a_loop_that_ends_keeps_working(self):
        self.run_loop({"switch": {"when": [{"if": "n < 2000", "to": feedback("loop")}], "default": file("out")}},
                      {"transform": {"expression": "{n: n + 1}"}})
        self.until(lambda: (self.folder / "out").exists() and (self.folder / "out").read_text() == '{"n":2000}\n')


class Options(Case):
    def test_a_template_in_a_literal_field(self):
        said = self.check(r={"input": file("in"), "output": memory("logs-${payload:app}"), "order_by": "${payload:app}", "concurrency": 2})
        self.assertRegex(said, r"r\.output\.memory\.topic: looks like a template")
        self.assertEqual(said.count("looks like a template"), 1)

    def test_the_option_that_weakens_delivery_is_named_unless_the_route_accepts_it(self):
        weak = {"input": {"kafka": {"url": "127.0.0.1:9", "topic": "t", "group": None}}, "output": file("out")}
        self.assertRegex(self.check(r=weak), "warning: .*because group is not set")
        self.assertNotIn("warning", self.check(r=weak | {"require": ["at_most_once"]}))

    def test_two_deduplications_on_one_table(self):
        def entry(**more):
            return {"deduplication": {"store": "sqlite://keys.db?table=t", "ttl": "1m"} | more}

        said = self.check(2, r={"input": file("in") | {"steps": [entry(), entry()]}, "output": {"null": {}}})
        self.assertIn("has the same store, table and key as routes.r.input.steps[0]", said)
        self.check(r={"input": file("in") | {"steps": [entry(), entry(key="${payload:k}")]}, "output": {"null": {}}})

    def test_settings_without_the_expected_effect(self):
        shrinking = {"input": file("in"), "output": file("out") | {"steps": [{"retry": {"multiplier": 0.5}}]}}
        with mock.patch.dict(os.environ, MQ_BRIDGE_KAFKA_PREFETCH="1"):
            said = self.check(r=shrinking)
        self.assertIn("multiplier: is below 1", said)
        self.assertIn("MQ_BRIDGE_KAFKA_PREFETCH is a setting of mq-bridge and has no effect", said)


class Conditions(Case):
    def test_two_files_that_offer_one_name_are_both_named(self):
        (self.folder / "more").mkdir()
        shutil.copy(bridge.PLUGINS / "libmqb_pack.so", self.folder / "more" / "libmqb_other.so")
        done = self.bridge("plugins", "--verify", "--plugin-dir", "more")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stderr, r'"unpack" is offered by two files: \S*libmqb_(other|pack).so and \S*libmqb_(other|pack).so')

    def test_status_shows_a_lasting_condition(self):
        (self.folder / "in").mkdir()
        os.mkfifo(self.folder / "in" / "pipe.txt")
        self.start("run", self.write("routes.json", json.dumps({"routes": {"r": {"input": file("in/*.txt"), "output": {"null": {}}}}})))
        self.until(lambda: "pipe.txt' is not read" in self.bridge("status").stdout)
        self.assertIn("pipe.txt", json.loads(self.bridge("status", "--json").stdout)["routes"]["r"]["warnings"][0])


if __name__ == "__main__":
    bridge.main()
