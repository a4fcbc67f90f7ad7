"""Order on outputs that do not keep it by themselves, and the log of an outage."""

import collections
import http.server
import json
import threading

import bridge
import routes
from routes import numbers, route


class Destination(http.server.ThreadingHTTPServer):
    """Applies requests of the form {"k": KEY, "n": NUMBER}. `decide` returns the status of each, and may block."""

    request_queue_size = 128

    def __init__(self, decide):
        super().__init__(("127.0.0.1", 0), Handler)
        self.decide = decide
        self.applied = collections.defaultdict(list)
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        update = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = self.server.decide(update["k"], update["n"])
        if status == 200:
            self.server.applied[update["k"]].append(update["n"])
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class Http(routes.Case):
    def serve(self, decide):
        self.destination = self.enterContext(Destination(decide))
        self.addCleanup(self.destination.shutdown)
        return {"http": {"url": f"http://127.0.0.1:{self.destination.server_port}/"}}

    def updates(self, keys, count):
        return self.append(json.dumps({"k": key, "n": n}) for n in range(count) for key in keys)

    def test_one_request_per_key_is_in_flight_and_keys_run_in_parallel(self):
        def hold_a_until_b_is_complete(key, n):
            if (key, n) == ("a", 1):
                self.until(lambda: len(self.destination.applied["b"]) == 20)
            return 200

        output = self.serve(hold_a_until_b_is_complete)
        running = self.drain(self.updates("ab", 20), output, order_by="${payload:k}", concurrency=4)
        self.assertEqual(self.destination.applied, {key: list(range(20)) for key in "ab"})
        self.assertIn("ordered by key", running.text)

    def test_order_holds_across_retries_in_every_form_of_route(self):
        failed = set()

        def fail_once(key, n):
            if n != 2 or key in failed:
                return 200
            failed.add(key)
            return 500

        output = self.serve(fail_once)
        by_key = {"order_by": "${payload:k}", "concurrency": 2}
        for name, target, options in (
            ("lane", output, {"require": ["ordered"]}),
            ("workers", output | {"steps": [{"retry": {"initial_interval": "1ms"}}]}, by_key),
            ("fanout", {"fanout": [output, {"null": {}}]}, by_key | {"require": ["ordered"]}),
            ("isolated", output, by_key | {"isolate": True}),
        ):
            with self.subTest(name):
                failed.clear()
                self.destination.applied.clear()
                running = self.drain(self.updates("abc", 8), target, batch_size=10, **options)
                self.assertEqual(self.destination.applied, {key: list(range(8)) for key in "abc"})
                self.assertNotIn("not ordered", running.text)


class Scripted(routes.Case):
    def test_a_stop_sends_nothing_behind_a_message_that_returns_to_its_source(self):
        output = self.scripted({"answer": "again", "not_before_ms": 3_600_000})
        running = self.host(r=route(self.append(numbers(5)), output, order_by="${lane}", concurrency=2, batch_size=1))
        running.wait_for("will be sent again")
        self.until(lambda: self.status(running)["received"] > 1)
        self.stop(running, code=1)
        self.assertEqual([payload for _, payload in self.sends()], ["0"])

    def test_order_by_warns_if_the_route_is_not_ordered(self):
        output = {"memory": {"topic": "t"}}
        for options, warning in (
            ({}, "order_by: the route is not ordered"),
            ({"require": ["ordered"]}, "order_by: has no effect"),
            ({"require": ["ordered"], "concurrency": 2}, "^$"),
        ):
            definition = route({"static": "x"}, output, order_by="${payload:k}", **options)
            path = self.write("r.json", json.dumps({"routes": {"r": definition}}))
            self.assertRegex(self.bridge("check", path).stderr.replace("warning: ", ""), warning)

    def test_an_outage_names_its_endpoint_and_ends_once_when_a_send_succeeds(self):
        output = self.scripted(*[{"answer": "unsent", "status": "disconnected"}] * 3)
        for name, target in (("output.scripted", output), ("output.fanout[0].scripted", {"fanout": [output]})):
            log = self.drain(self.append(["x"]), target).text
            self.assertIn(f"warning r.{name}: disconnected", log)
            self.assertEqual(log.count(f"r: {name} reconnected after "), 1, log)


if __name__ == "__main__":
    bridge.main()
