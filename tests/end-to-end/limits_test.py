"""`status` names the part that limits a route. In each route, one part is far slower than all the others."""
import json
import time

import bridge

DELAY = {"delay": {"delay": "200ms"}}
LIMITER = {"limiter": {"messages_per_second": 20}}
CHEAP = {"filter": "n == 1"}
COSTLY = {"filter": "len(map([0..2000], sha256(string(# + n)))) > 0"}
LOOKUP = {"lookup": {"from": {"static": "{}", "steps": [DELAY]}, "into": "found"}}
PLUGIN = {"compression": {"algorithm": "gzip"}}
SLOW_OUTPUT = {"fanout": [{"null": {}, "steps": [DELAY]}]}


def route(before=(), after=(), source=None, sink=None, **options):
    """The steps are in the order in which a message passes them."""
    source = source or {"static": {"body": '{"n":1}'}}
    return {"input": source | {"steps": list(before)}, "output": (sink or {"null": {}}) | {"steps": list(after)}, "batch_size": 4} | options


class Limits(bridge.Case):
    def status(self):
        self.assertIsNone(self.running.process.poll(), self.running.text)
        time.sleep(0.1)
        done = self.bridge("status", "--json")
        return json.loads(done.stdout)["routes"] if done.returncode == 0 else {}

    def assert_limits(self, **cases):
        """Each case is a route and the path of its limit."""
        self.write("routes.yaml", json.dumps({"routes": {name: case[0] for name, case in cases.items()}}))
        checked = self.bridge("check", "routes.yaml")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.running = self.start("run", "routes.yaml")
        routes = {}
        self.until(lambda: routes.update(self.status()) or (routes and all("limited_by" in one for one in routes.values())))
        for name, (_, path) in cases.items():
            with self.subTest(name):
                self.assertEqual(routes[name]["limited_by"][0]["path"], path, routes[name])

    def test_steps_that_wait(self):
        cases = {}
        for name, step in {"delay": DELAY, "limiter": LIMITER, "lookup": LOOKUP}.items():
            for mode, options in {"plain": {}, "workers": {"concurrency": 4}, "isolated": {"isolate": True}}.items():
                cases[f"{name}_in_{mode}"] = route([CHEAP, step, CHEAP], [CHEAP], **options), "input.steps[1]"
                cases[f"{name}_out_{mode}"] = route([CHEAP], [CHEAP, step, PLUGIN], **options), "output.steps[1]"
        self.assert_limits(**cases)
        self.assertRegex(self.bridge("status").stdout, r"held\n(.*\n)*lookup_in_plain: limited by input.steps\[1\] \(lookup\) \d+%")
        self.bridge("pause", "delay_in_plain")
        self.until(lambda: "limited_by" not in self.status()["delay_in_plain"])

    def test_endpoints(self):
        self.write("in.txt", '{"n":1}\n')
        buffer = {"buffer": {"max_messages": 8, "every": "1ms"}}
        self.assert_limits(
            idle=(route([CHEAP, LIMITER], [PLUGIN], source={"file": {"path": "in.txt", "format": "lines"}}), "input"),
            slow=(route([{"delay": {"delay": "20ms"}}], [CHEAP, PLUGIN], sink=SLOW_OUTPUT), "output"),
            buffered=(route(after=[buffer], sink=SLOW_OUTPUT), "output"),
            workers=(route(after=[CHEAP], sink=SLOW_OUTPUT, concurrency=4), "output"),
            out_of_bytes=(route([CHEAP], sink=SLOW_OUTPUT, max_in_flight_bytes=1024, batch_size=512), "output"))

    def test_one_of_several_steps_that_compute(self):
        steps = [CHEAP, COSTLY, CHEAP]
        self.assert_limits(before=(route(steps, [CHEAP]), "input.steps[1]"), after=(route([CHEAP], steps), "output.steps[1]"),
                           workers=(route([CHEAP], steps, concurrency=2), "output.steps[1]"))

    def test_a_plugin_and_a_handler(self):
        numbers = {"static": {"body": str(list(range(5000)))}}
        words = {"static": {"body": "crowd 500"}}
        self.assert_limits(plugin=(route(after=[PLUGIN], source=numbers), "output.steps[0]"),
                           handled=(route(source=words, handler={"name": "errand"}), "handler"))


if __name__ == "__main__":
    bridge.main()
