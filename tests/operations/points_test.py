"""Counts and samples at the steps and branches of a running route."""

import concurrent.futures
import json
import select
import socket
import subprocess

import bridge
import operations
from routes import file

COUNTS = ("received", "passed", "skipped", "dropped", "failed")
DOUBLE = {"transform": "{id: id, qty: qty * 2}"}
UNIQUE = {"deduplication": {"store": "memory://", "key": "${payload:id}", "ttl": "10m"}}
LOOKUP = {"lookup": {"from": {"static": {"body": "1"}}, "into": "found"}}
ORDERS = [{"id": 1, "qty": 0}, {"id": 2, "qty": 1}, {"id": 3, "qty": "x"}, {"id": 4, "qty": 9}]
STEPS = [{"filter": "id > 1"}, DOUBLE]


def pipeline(steps, output=None, group="g", **options):
    return {"input": file("in", group=group), "steps": steps, "output": output or file("out")} | options


class Case(operations.Case):
    def feed(self, records):
        self.append([json.dumps(record) for record in records])

    def counts(self, received, name="r"):
        self.wait_for_route(name, received=received, in_flight=0)
        return {point["path"]: tuple(point[key] for key in COUNTS) for point in self.route_status(name)["points"]}


class Counts(Case):
    def test_fused_steps_and_branches_are_counted_in_every_mode(self):
        modes = {"plain": {}, "workers": {"concurrency": 3}, "isolated": {"isolate": True}}
        definitions = {}
        for name, options in modes.items():
            large = file(f"{name}.large") | {"steps": [{"filter": "id != 4"}]}
            output = {"switch": {"when": [{"if": "qty > 5", "to": large}], "default": file(f"{name}.small")}}
            definitions[name] = pipeline(STEPS, output | {"steps": [{"retry": {}}, {"filter": "id != 5"}]}, name, **options)
        self.feed([*ORDERS, *[{"id": 5, "qty": 1}, {"id": 6, "qty": 7}] * 5000])
        self.serve(definitions)
        expected = {
            "input": (10004, 10004, 0, 0, 0),
            "steps[0]": (10004, 10003, 0, 1, 0),
            "steps[1]": (10003, 10002, 0, 0, 1),
            "output.steps[0]": (10002, 10002, 0, 0, 0),
            "output.steps[1]": (10002, 5002, 0, 5000, 0),
            "output": (5002, 5001, 0, 1, 0),
            "output.switch.when[0].to.steps[0]": (5001, 5000, 0, 1, 0),
            "output.switch.when[0].to": (5000, 5000, 0, 0, 0),
            "output.switch.default": (1, 1, 0, 0, 0),
        }
        for name in modes:
            self.assertEqual(self.counts(10004, name), expected, name)
        shown = self.bridge("status", "isolated", "--points").stdout
        self.assertRegex(shown, r"\nisolated: at least once.*\npath +name +type +received +passed +skipped +dropped +failed\n")
        self.assertRegex(shown, r"\nsteps\[0\] +- +filter +10004 +10003 +0 +1 +0\n")
        self.wait_for_route("isolated", idle=True)
        self.assertNotIn("limited by", self.bridge("status", "isolated").stdout)
        self.assertIn("limited_by", self.route_status("isolated"))

    def test_a_step_counts_only_its_own_drops_and_failures(self):
        self.serve({"r": pipeline([{"split": {"path": "items"}}, UNIQUE, LOOKUP, *STEPS])})
        for turn in (1, 2):
            orders = [{"id": -turn}, {"id": 10 + turn, "qty": "x"}, {"id": 2, "qty": 1}]
            self.feed([*({"items": [order]} for order in orders), {"items": []}, {"items": 7}])
            counts = self.counts(5 * turn)
        expected = [(10, 6, 0, 2, 2), (6, 5, 0, 1, 0), (5, 5, 0, 0, 0), (5, 3, 0, 2, 0), (3, 1, 0, 0, 2)]
        self.assertEqual([counts[f"steps[{index}]"] for index in range(5)], expected)

    def test_the_failure_of_a_merged_message_is_counted_once(self):
        self.feed(ORDERS)
        steps = [{"dlq": {"endpoint": file("dead")}}, {"pack": {"max_messages": 4}}, DOUBLE]
        self.serve({"r": pipeline([], file("out") | {"steps": steps})})
        counts = self.counts(4)
        self.assertEqual([counts[f"output.steps[{index}]"] for index in range(3)], [(4, 4, 0, 4, 0), (4, 1, 0, 0, 0), (1, 0, 0, 0, 1)])
        self.assertEqual(counts["output.steps[0].dlq.endpoint"], (4, 4, 0, 0, 0))

    def test_step_keys_are_counted_and_a_reload_keeps_the_counts_of_the_same_points(self):
        steps = [DOUBLE | {"when": "id > 1", "on_error": "pass"}, LOOKUP | {"when": "id == 2"}]
        self.feed(ORDERS)
        self.serve({"r": pipeline(steps)})
        before = self.counts(4)
        self.assertEqual((before["steps[0]"], before["steps[1]"]), ((4, 4, 1, 0, 1), (4, 4, 3, 0, 0)))
        self.configure({"r": pipeline(steps, batch_size=7)})
        self.reload()
        self.assertEqual(self.counts(4), before)
        self.configure({"r": pipeline(STEPS)})
        self.reload()
        self.assertEqual(self.counts(4)["steps[0]"], (0, 0, 0, 0, 0))


class Tap(Case):
    def ask(self, request):
        """Stores the session in the request."""
        with socket.socket(socket.AF_UNIX) as client, client.makefile() as stream:
            client.settimeout(bridge.PATIENCE)
            client.connect(str(self.folder / "state/admin.sock"))
            client.sendall(json.dumps({"do": "tap", "route": "r", "count": 100, "max_bytes": 100} | request).encode() + b"\n")
            response = json.load(stream)
        request["session"] = response["session"]
        return response

    def tap(self, *options):
        """The first message that the command prints while the orders arrive again and again."""
        command = [bridge.BINARY, "tap", "r", "--state-dir", "state", "--limit", "1", "--timeout", str(bridge.PATIENCE), *options]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True) as process:
            while not select.select([process.stdout], [], [], 0.1)[0]:
                self.feed(ORDERS)
            return process.stdout.read()

    def assert_samples(self, **options):
        self.serve({"r": pipeline([STEPS[0], DOUBLE | {"name": "double"}, LOOKUP], {"fanout": [file("out")]}, **options)})
        self.assertEqual(self.tap("--at", "input", "--when", "id == 1"), '{"id": 1, "qty": 0}\n')
        self.assertEqual(self.tap("--show", "dropped", "--when", "id == 1"), '(dropped at steps[0]: filtered) {"id": 1, "qty": 0}\n')
        self.assertRegex(self.tap("--at", "double", "--show", "dropped"), r'\A\(failed at steps\[1\]: .*string and number.*\) {"id": 3')
        self.assertEqual(self.tap("--at", "double", "--show", "before", "--when", "id == 4"), '{"id": 4, "qty": 9}\n')
        pair = self.tap("--at", "double", "--show", "both", "--when", "id == 4")
        self.assertEqual(pair, '(before) {"id": 4, "qty": 9}\n(after)  {"id":4,"qty":18}\n')
        enriched = json.loads(self.tap("--at", "steps[2]", "--show", "both", "--json"))
        self.assertEqual(json.loads(enriched["payload"]), json.loads(enriched["before"]["payload"]) | {"found": 1})
        self.assertEqual(json.loads(self.tap("--at", "output.fanout[0]", "--json"))["event"], "delivered")

    def test_a_tap_shows_the_input_a_step_and_a_branch(self):
        self.assert_samples()

    def test_a_tap_shows_the_points_of_an_isolated_route(self):
        self.assert_samples(isolate=True)

    def test_a_condition_finds_one_message_between_requests_and_after_a_reload(self):
        self.write("secret", "top-secret-value")
        self.serve({"r": pipeline([DOUBLE | {"name": "double"}])})
        request = {"at": "double", "when": "id == 471 or meta.note == 'top-secret-value'"}
        self.configure({"r": pipeline([{"metadata": {"set": {"note": "${file:secret}"}}}, DOUBLE | {"name": "double"}])})
        self.ask(request)
        reloading = self.spawn(bridge.BINARY, "reload", "--state-dir", "state")
        self.until(lambda: self.ask(request) and reloading.poll() == 0)
        self.feed({"id": number, "qty": 1} for number in range(1000))
        found = []
        self.until(lambda: found.extend(self.ask(request)["messages"]) or found)
        self.assertEqual([(one["point"], one["payload"]) for one in found], [("steps[1]", '{"id":471,"qty":2}')])

    def test_a_condition_orders_the_cells_of_csv_as_numbers(self):
        self.append(["stock,minimum"])
        self.serve({"r": pipeline([]) | {"input": file("in", group="g", format="csv")}})
        request = {"at": "input", "when": "stock < minimum"}
        found = []

        def has_match():
            self.append(["100,20", "9,10"])
            found.extend(self.ask(request)["messages"])
            return found

        self.until(has_match)
        self.assertEqual({one["payload"] for one in found}, {'{"stock":"9","minimum":"10"}'})

    def test_a_costly_condition_holds_up_neither_the_route_nor_the_stop(self):
        running = self.serve({"r": pipeline([])})
        request = {"at": "input", "when": "len(map([0..2000], sha256(string(# + id)))) == 0"}
        self.ask(request)
        self.feed({"id": number} for number in range(50000))
        self.until(lambda: self.ask(request)["incomplete"])
        self.wait_for_route(delivered=50000)
        self.stop(running)

    def test_many_taps_of_binary_messages_do_not_end_an_isolated_route(self):
        self.serve({"r": pipeline([], {"null": {}}, isolate=True)})
        self.wait_for_route(state="running")
        requests = [{"at": "input", "count": 1, "max_bytes": 65536} for _ in range(8)]
        with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool:
            list(pool.map(self.ask, requests))
            self.append(["\x01" * 65536] * 32)  # six bytes each in the status of the process
            list(pool.map(self.ask, requests))
        self.append(["last"])
        self.until(lambda: "counts" in (status := self.route_status()) or status["delivered"] == 33)
        self.assertNotIn("counts", self.route_status())  # such as restarts

    def test_a_tap_names_a_field_that_no_message_has(self):
        self.serve({"r": pipeline([])})
        command = [bridge.BINARY, "tap", "r", "--state-dir", "state", "--timeout", str(bridge.PATIENCE), "--when", "qtyy == 1"]
        notices = self.write("notices", "")
        with open(notices, "a") as sink:
            process = subprocess.Popen(command, cwd=self.folder, stderr=sink)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

        def is_reported():
            self.feed(ORDERS)
            return "`qtyy` was absent" in notices.read_text()
        self.until(is_reported)

    def test_a_wrong_point_or_condition_is_explained(self):
        self.serve({"r": pipeline([DOUBLE | {"name": "double"}])})
        errors = {
            ("--at", "duoble"): '(did you mean "double"?); its points are input (file), steps[0] or double (transform), output (file)',
            ("--show", "before"): "name one with --at",
            ("--when", "id = 1"): "id = 1\n",
            ("--when", "env /**/ ('PATH') == ''"): "cannot read the host's environment",
        }
        for options, text in errors.items():
            done = self.bridge("tap", "r", *options)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn(text, done.stderr)


if __name__ == "__main__":
    bridge.main()
