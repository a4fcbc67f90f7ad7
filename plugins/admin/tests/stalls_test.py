"""Stalled routes: their report, and `mqbridge skip`. A stall takes ten seconds to count, so each test has several routes wait at once."""

import json
import threading

import bridge
import operations
import servers
import web
from operations import AUTHORIZED, with_steps
from routes import file, route

BAD = '{"n":"bad"}'
ORDERED = {"require": ["ordered"]}
SECRET = "hunter2-hunter2"


def documents(*values):
    return [json.dumps({"n": value}, separators=(",", ":")) for value in values]


class Stalls(operations.Case):
    def setUp(self):
        super().setUp()
        self.is_corrected = threading.Event()
        self.accepted = {}

    def server(self, script=None):
        stub = web.Stub(script or self.fail_bad_message)
        self.addCleanup(stub.close)
        return stub

    def fail_bad_message(self, handler):
        body = handler.seen.body.decode()
        if body == BAD and not self.is_corrected.is_set():
            return handler.reply(500, f"no {handler.headers.get('authorization', 'way')}".encode())
        self.accepted.setdefault(handler.path, []).append(body)
        return handler.reply()

    def source(self, name, lines):
        return self.append(lines, f"{name}.in")

    def stall_of(self, name):
        self.until(lambda: (self.routes().get(name, {}).get("stall") or {}).get("message_id"))
        return self.routes()[name]["stall"]

    def routes(self):
        return json.loads(self.bridge("status", "--json").stdout)["routes"]

    def skip(self, *arguments, code=0):
        done = self.bridge("skip", *arguments)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def letters(self, name):
        return json.loads(self.bridge("dlq", "list", "--json", "--route", name).stdout)

    def skip_front(self, name, payload=BAD):
        stall = self.stall_of(name)
        self.assertEqual((stall["message_size"], stall["can_skip"]), (len(payload), True), stall)
        self.assertIn(f"`mqbridge skip {name} {stall['message_id']}`", stall["remedy"])
        self.assertIn(payload[:100], self.skip(name))
        self.assertEqual(self.letters(name), [])
        self.assertIn("is now a dead letter", self.skip(name, stall["message_id"]))
        self.assertEqual([(letter["class"], letter["size"]) for letter in self.letters(name)], [("skipped", len(payload))])
        self.wait_for_route(name, in_flight=0, stall=None)
        return stall

    def test_a_message_that_an_output_keeps_failing_is_named_and_skipped_wherever_it_waits(self):
        stub = self.server()

        def to(name):
            return {"http": {"url": f"{stub.url}/{name}"}}

        retry = {"retry": {"max_attempts": 1000, "max_interval": "500ms"}}
        shapes = {
            "unordered": (to("unordered"), {}),
            "ordered": (to("ordered"), ORDERED),
            "retry": (with_steps(to("retry"), retry), {}),
            "ordered_retry": (with_steps(to("ordered_retry"), retry), ORDERED),
            "workers": (with_steps(to("workers"), retry), {"concurrency": 2}),
            "fanout": ({"fanout": [file("copy"), to("fanout")]}, ORDERED),
            "isolated": (to("isolated"), ORDERED | {"isolate": True}),
            "queue": ({"disk_buffer": {"path": "buffer", "to": to("queue")}}, {}),
        }
        lines = documents(1, "bad", 2, 3)
        running = self.serve({name: route(self.source(name, lines), output, **more) for name, (output, more) in shapes.items()})
        for name in shapes:
            with self.subTest(name):
                stall = self.skip_front("queue_buffer" if name == "queue" else name)
                self.assertEqual(stall["waits_for"], "message")
                self.assertIn("status 500", stall["error"])
                got = self.accepted[f"/{name}"]
                self.assertEqual(got if "require" in shapes[name][1] else sorted(got), documents(1, 2, 3))
        running.wait_a_moment()
        self.assertRegex(running.text, r"stalled for \d+ s \(message\) at the message .* \(11 bytes\): .*status 500")

        self.is_corrected.set()
        done = self.bridge("dlq", "replay", "--route", "ordered", "--class", "skipped")
        self.assertEqual((done.returncode, self.accepted["/ordered"][-1]), (0, BAD), done.stderr)

    def test_a_lone_message_that_a_step_keeps_failing_is_named_and_skipped(self):
        step = {"command": {"run": ["jq", "-c", "{n: (.n + 1)}"], "pure": True}}
        shapes = {f"{side}{len(more)}": (side, more) for side in ("input", "output") for more in ({}, ORDERED)}
        definitions = {}
        for name, (side, more) in shapes.items():
            definitions[name] = route(self.source(name, [BAD]), file(name), **more)
            definitions[name][side] = with_steps(definitions[name][side], step)
        self.serve(definitions)
        for name in shapes:
            with self.subTest(name):
                self.stall_of(name)
                self.assertIn("stalled", self.bridge("status", name).stdout)
                stall = self.skip_front(name)
                self.assertEqual(stall["waits_for"], "message")
                self.assertIn("cannot be added", stall["error"])
                self.assertIn("max_deliveries", stall["remedy"])
                self.source(name, documents(1))
                self.until(lambda name=name: self.lines(name) == documents(2))

    def test_a_step_that_waits_in_place_for_its_server_blames_no_message(self):
        step = {"command": {"run": ["false"]}}
        self.serve({"r": route(self.source("r", [BAD]), file("r"), steps=[step])})
        stall = self.stall_of("r")
        self.assertEqual((stall["waits_for"], "max_deliveries" in stall["remedy"]), ("step", False), stall)

    def test_a_message_that_a_step_with_a_condition_retries_in_place_is_skipped_in_order(self):
        step = {"command": {"run": ["jq", "-c", "{n: (.n + 1)}"]}, "when": "n != 0"}
        self.serve({"r": route(self.source("r", [*documents(1, 0), BAD, *documents(0, 0)]), file("r"), steps=[step], **ORDERED)})
        self.skip_front("r")
        self.source("r", documents(5))
        self.until(lambda: self.lines("r") == documents(2, 0, 0, 0, 6))

    def test_a_message_that_breaks_the_connection_of_an_ordered_route_is_named_and_skipped(self):
        broker = servers.Mosquitto()
        (broker.folder / "extra.conf").write_text("max_packet_size 1000\n")
        self.enterContext(broker)
        large = "x" * 2000
        lines = [*map(str, range(10)), large, *map(str, range(10, 49))]
        self.serve({"r": route(self.source("r", lines), broker.output("t", protocol="v3"), **ORDERED)})
        self.assertEqual(self.skip_front("r", large)["waits_for"], "connection")
        self.wait_for_route(delivered=49, state="running")

    def test_an_outage_of_a_server_is_reported_and_is_not_the_fault_of_a_message(self):
        stub = self.server(lambda handler: handler.reply(503))
        lookup = {"lookup": {"from": {"http": {"url": stub.url}}, "into": "found"}}
        definitions = {}
        for more in ({}, ORDERED):
            shapes = {
                f"output{len(more)}": (100, [], {"http": {"url": stub.url}}),
                f"input_step{len(more)}": (2, [lookup], file(f"a{len(more)}")),
                f"output_step{len(more)}": (2, [], with_steps(file(f"b{len(more)}"), lookup)),
            }
            for name, (count, steps, output) in shapes.items():
                definitions[name] = route(with_steps(self.source(name, documents(*range(count))), *steps), output, **more)
        self.serve(definitions)
        for name in definitions:
            with self.subTest(name):
                stall = self.stall_of(name)
                self.assertIn(stall["waits_for"], ("output", "step"), stall)
                self.assertIn("status 503", stall["error"])

    def test_a_message_that_a_lookup_keeps_failing_is_skipped_and_the_others_are_counted_once(self):
        stub = self.server(lambda handler: handler.reply(500 if handler.path == "/bad" else 200, b"1"))
        lookup = {"lookup": {"from": {"http": {"url": f"{stub.url}/${{payload:n}}"}}, "into": "found"}}
        count = {"aggregate": {"key": "${payload:k}", "into": "seen", "fields": {"n": "count"}, "consistency": "single_writer"}}
        lines = [json.dumps({"k": 1, "n": n}) for n in (1, 2, "bad", 4, 5)]
        shapes = {"unordered": {"ordered": False}, "ordered": ORDERED}
        self.serve({name: route(self.source(name, lines), file(name), steps=[count, lookup], **more) for name, more in shapes.items()})
        for name in shapes:
            with self.subTest(name):
                self.assertEqual(self.skip_front(name, lines[2])["waits_for"], "message")
                self.wait_for_route(name, delivered=4)
                results = [json.loads(line) for line in self.lines(name)]
                self.assertEqual([(result["n"], result["seen"]["n"]) for result in results], [(1, 1), (2, 2), (4, 4), (5, 5)])

    def test_a_request_without_a_response_is_named_and_skipped(self):
        stub = self.server(lambda handler: handler.hang() if handler.seen.body.decode() == BAD else handler.reply())
        output = {"http": {"url": stub.url, "request_timeout": "10m"}}
        self.serve({"r": route(self.source("r", documents(1, "bad", 2)), output, max_deliveries=1, **ORDERED)})
        self.assertEqual(self.skip_front("r")["waits_for"], "response")
        self.assertEqual(stub.bodies(), documents(1, "bad", 2))

    def test_skip_changes_nothing_unless_it_names_a_message_that_may_be_skipped(self):
        stub = self.server()
        lines = documents(1, "bad")
        nowhere = {"http": {"url": f"http://127.0.0.1:{servers.free_port()}"}}
        no_broker = {"nats": {"url": f"nats://127.0.0.1:{servers.free_port()}", "subject": "s"}}
        self.serve({
            "healthy": route(self.source("healthy", ["1"]), file("out")),
            "stalled": route(self.source("stalled", lines), {"http": {"url": stub.url, "token": SECRET}}),
            "stop": route(self.source("stop", lines), {"http": {"url": stub.url}}, on_error="stop"),
            "outage": route(self.source("outage", lines), nowhere),
            "unconnected": route(self.source("unconnected", lines), no_broker),
        })  # fmt: skip
        stall = self.stall_of("stalled")
        self.assertIsNone(self.routes()["healthy"]["stall"])
        self.assertIn("no message blocks the route", self.skip("healthy", stall["message_id"], code=1))
        for stale in ("0194f3c2-7a10-7000-8a5e-3b1c9d2e4f60", "nonsense"):
            self.assertIn(f"has another id: {stall['message_id']}", self.skip("stalled", stale, code=1))
        self.assertIn("on_error: stop", self.skip("stop", self.stall_of("stop")["message_id"], code=1))
        outage = self.stall_of("outage")
        self.assertEqual((outage["waits_for"], outage["can_skip"]), ("connection", False))
        self.assertIn("connecting fails", self.skip("outage", outage["message_id"], code=1))
        self.assertIn("has not connected yet: cannot connect to 127.0.0.1", self.skip("unconnected", code=1))
        self.assertEqual([view["dead_lettered"] for view in self.routes().values()], [0] * 5)

        shown = self.skip("stalled") + self.skip("stalled", "--json") + self.bridge("status").stdout + json.dumps(stall)
        self.assertIn("no Bearer", shown)
        self.assertNotIn(SECRET, shown)

    def test_the_admin_listener_reports_a_stall_and_skips_with_the_token(self):
        self.serve({"r": route(self.source("r", documents(1, "bad")), {"http": {"url": self.server().url}})})
        message_id = self.stall_of("r")["message_id"]
        self.assertGreaterEqual(self.metrics()['mqbridge_route_stalled_seconds{route="r",waits_for="message"}'], 10)
        self.assertEqual(self.get("/readyz").status, 200)
        self.assertNotIn("no way", self.get("/routes").text)
        self.assertIn("no way", self.get("/routes", AUTHORIZED).text)
        skip = f"/api/skip?route=r&id={message_id}"
        self.assertEqual((self.get("/api/front?route=r").status, self.get(skip, method="POST").status), (401, 401))
        self.assertEqual(json.loads(self.get("/api/front?route=r", AUTHORIZED).text)["message"]["payload"], BAD)
        self.assertEqual(self.get("/api/skip?route=r", AUTHORIZED, "POST").status, 400)
        self.assertEqual([self.get(skip, AUTHORIZED, "POST").status for _ in range(2)], [200, 409])
        self.assertEqual(len(self.letters("r")), 1)
        stalled = {name: value for name, value in self.metrics().items() if "stalled" in name}
        self.assertEqual(stalled, {'mqbridge_route_health{route="r",health="stalled"}': 0})

    def test_a_throttled_url_stops_the_others_only_at_a_limit_that_the_status_names(self):
        def throttle_one(handler):
            if handler.path.endswith("/greedy"):
                return handler.reply(429, b"", ("retry-after", "1"))
            return self.fail_bad_message(handler)

        stub = self.server(throttle_one)
        broker = self.enterContext(servers.Nats())
        tenants = [json.dumps({"n": n, "to": "modest" if n % 10 else "greedy"}) for n in range(1000)]
        self.send(tenants, broker.output("events"))

        def to_tenants(name, **more):
            source = {"nats": {"url": broker.url(), "stream": "events", "subject": "events.all", "group": name} | more}
            return {"input": source, "output": {"http": {"url": f"{stub.url}/{SECRET}/{name}/${{payload:to}}"}}}

        self.serve({"free": to_tenants("free"), "limited": to_tenants("limited", max_in_flight=20)})
        self.wait_for_route("free", delivered=900, dead_lettered=0)
        self.until(lambda: self.stall_of("limited")["waits_for"] == "limit")
        stall = self.stall_of("limited")
        self.assertIn("max_in_flight", stall["remedy"])
        self.assertIn('the URL with "***"', stall["error"])  # the value is from the payload
        self.assertNotIn(SECRET, stall["error"])


if __name__ == "__main__":
    bridge.main()
