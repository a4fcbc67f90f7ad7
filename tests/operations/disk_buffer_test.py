"""Disk buffers, and the lag of a route whose output is down."""

import http.server
import json
import pathlib
import threading

import bridge
import databases
import operations
import routes
import servers
from routes import file, route

SMALL = 128 << 10


def readings(count):
    return [f"{number:046}" for number in range(count)]


def buffered(target, **options):
    return {"disk_buffer": {"path": "buffer", "to": target} | options}


def unreachable():
    return {"nats": {"url": f"nats://127.0.0.1:{servers.free_port()}", "stream": "s", "subject": "s.all"}}


class Case(routes.Case):
    def wait_for_status(self, running, name="r", **expected):
        self.until(lambda: expected.items() <= self.status(running, name).items())


class Buffer(Case):
    def fill(self, count, **options):
        return self.host(r=route(self.append(readings(count)), buffered(unreachable(), **options)))

    def rest(self):
        return self.received({"disk_buffer": {"path": "buffer"}})

    def size(self):
        return sum(path.stat().st_size for path in (self.folder / "buffer").iterdir())

    def test_a_backlog_is_visible_and_survives_a_kill(self):
        nats = self.enterContext(servers.Nats())
        source, target = self.prepare(server=nats)
        with nats.down():
            running = self.host(r=route(self.append(readings(2000)), buffered(target)))
            self.wait_for_status(running, delivered=2000)
            self.wait_for_status(running, "r_buffer", lag={"messages": 2000})
            self.until(lambda: "r_buffer: lag in messages: 2000\n" in self.bridge("status", "--state-dir", running.state).stdout)
            running.process.kill()
            running.end()
        self.drain(self.append([], "empty"), buffered(target))
        self.assertCountEqual(self.received(source), readings(2000))
        self.assertEqual(self.rest(), [])

    def test_a_reading_takes_at_most_300_bytes(self):
        source = {"file": self.append(readings(7000))["file"] | {"source_metadata": False}}
        self.drain(source, {"disk_buffer": {"path": "buffer"}})
        self.assertLessEqual(self.size(), 300 * 7000)

    def test_a_full_buffer_blocks_and_loses_nothing(self):
        running = self.fill(3000, max_bytes=SMALL)
        self.assertTrue(running.wait_for("is full"))
        self.assertLess(self.status(running)["delivered"], 3000)
        reader = self.host(r=route({"disk_buffer": {"path": "buffer"}}, file("out")))
        self.wait_for_status(reader, delivered=3000)
        self.assertEqual(self.lines(), readings(3000))

    def test_a_drain_passes_more_than_the_buffer_holds(self):
        for isolate in (False, True):
            with self.subTest(isolate=isolate):
                self.write("out", "")
                self.send(readings(3000), buffered(file("out"), max_bytes=SMALL), isolate=isolate, require=["ordered"])
                self.assertEqual(self.lines(), readings(3000))

    def test_dropped_messages_are_counted(self):
        for policy in ("drop_oldest", "drop_newest"):
            with self.subTest(policy):
                running = self.send(readings(3000), {"disk_buffer": {"path": "buffer", "max_bytes": SMALL, "when_full": policy}})
                dropped = self.counts(running)["buffer_dropped"]
                self.assertLess(dropped, 2700)
                self.assertLessEqual(self.size(), SMALL + (16 << 10))
                self.assertEqual(self.rest(), readings(3000)[dropped:] if policy == "drop_oldest" else readings(3000)[:-dropped])

    def test_a_dropped_message_that_is_still_delivered_is_not_counted(self):
        slow = file("out") | {"steps": [{"limiter": {"messages_per_second": 1000}}]}
        running = self.send(readings(5000), buffered(slow, max_bytes=SMALL, when_full="drop_oldest"), batch_size=50)
        dropped = sum(ledger.get("counts", {}).get("buffer_dropped", 0) for ledger in running.ledgers().values())
        self.assertEqual(dropped + len(self.lines()), 5000)

    def test_a_removed_buffer_is_reported_until_it_is_empty(self):
        running = self.fill(5)
        self.wait_for_status(running, delivered=5)
        self.stop(running)
        without_buffer = self.write("routes.json", json.dumps({"routes": {"r": route(self.append([]), file("out"))}}))

        def log():
            done = self.bridge("run", without_buffer, "--drain", "--state-dir", running.state)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stderr

        for _ in range(2):
            self.assertIn("has unsent messages and no route", log())
        self.assertEqual(self.rest(), readings(5))
        self.assertNotIn("unsent messages", log())

    def test_a_failed_forwarder_ends_a_drain_at_a_full_buffer(self):
        (self.folder / "out").mkdir()
        self.send(readings(3000), buffered(file("out"), max_bytes=SMALL), code=1)

    def test_old_messages_expire_during_an_outage(self):
        running = self.fill(10, max_age="1ms")
        self.until(lambda: self.status(running).get("counts", {}).get("buffer_expired") == 10)
        self.assertEqual(self.rest(), [])

    def test_messages_that_wait_for_the_output_expire(self):
        bodies = []

        class Destination(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                bodies.append(self.rfile.read(int(self.headers["Content-Length"])).decode())
                self.send_response(204)
                self.end_headers()

            def log_message(self, *arguments):
                pass

        for nested in (False, True):
            with self.subTest(nested=nested):
                bodies.clear()
                port = servers.free_port()
                target = {"http": {"url": f"http://127.0.0.1:{port}/"}}
                source = self.append(readings(200), f"in-{nested}")
                output = buffered({"fanout": [target]} if nested else target, max_age="2s", path=f"buffer-{nested}")
                running = self.host(r=route(source, output))
                self.wait_for_status(running, "r_buffer", received=200, discarded=200)
                with http.server.ThreadingHTTPServer(("127.0.0.1", port), Destination) as server:
                    threading.Thread(target=server.serve_forever, daemon=True).start()
                    self.until(lambda name=f"in-{nested}": self.append(["young"], name) and bodies)
                    self.stop(running)
                    server.shutdown()
                self.assertEqual(set(bodies), {"young"})

    def refusing_destination(self):
        """An output whose server answers 503."""

        class Destination(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response(503)
                self.end_headers()

            def log_message(self, *arguments):
                pass

        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Destination))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return {"http": {"url": f"http://127.0.0.1:{server.server_port}/"}}

    def test_messages_expire_in_a_buffer_that_is_a_branch(self):
        down = {"http": {"url": f"http://127.0.0.1:{servers.free_port()}/"}}
        running = self.host(r=route(self.append(readings(5)), {"fanout": [file("out"), buffered(down, max_age="1s")]}))
        self.wait_for_status(running, "r_buffer", discarded=5)

    def test_messages_expire_while_a_branch_behind_the_buffer_retries_them(self):
        retrying = self.refusing_destination() | {"steps": [{"retry": {"max_attempts": 10_000, "max_interval": "200ms"}}]}
        running = self.host(r=route(self.append(readings(5)), buffered({"fanout": [file("out"), retrying]}, max_age="2s")))
        self.wait_for_status(running, "r_buffer", delivered=5, counts={"buffer_expired": 5})
        self.assertEqual(self.lines(), readings(5))

    def test_an_expiry_is_not_logged_as_a_recovery_of_the_output(self):
        running = self.host(r=route(self.append(readings(5)), buffered(self.refusing_destination(), max_age="6s")))
        self.wait_for_status(running, "r_buffer", discarded=5)
        self.stop(running)
        self.assertNotIn("accepts messages again after", running.text)

    def test_messages_that_wait_for_a_connection_expire_and_are_counted_once(self):
        nats = self.enterContext(servers.Nats())
        source, target = self.prepare(server=nats)
        running = self.host(r=route(self.append([]), buffered(target, max_age="2s")))
        self.until_state(running, name="r_buffer")
        with nats.down():
            self.append(readings(200))
            self.wait_for_status(running, "r_buffer", received=200)
            self.until(lambda: not (self.folder / "buffer/backlog").exists())
        self.wait_for_status(running, "r_buffer", discarded=200)
        self.stop(running)
        expired = sum(ledger.get("counts", {}).get("buffer_expired", 0) for ledger in running.ledgers().values())
        self.assertEqual((expired, self.received(source)), (200, []))

    def test_young_messages_stay_and_an_oversized_one_is_a_dead_letter(self):
        running = self.host(r=route(self.append(["a", "x" * SMALL, "b"]), buffered(file("out"), max_bytes=SMALL, max_age="1h")))
        self.wait_for_status(running, delivered=2, dead_lettered=1)
        self.wait_for_status(running, "r_buffer", delivered=2)
        self.assertEqual(self.lines(), ["a", "b"])

    def test_a_buffered_branch_does_not_hold_up_requests(self):
        port = servers.free_port()
        running = self.host(r=route({"http": {"url": f"127.0.0.1:{port}"}}, {"fanout": [file("out"), buffered(unreachable())]}))
        self.until_state(running)
        for reading in readings(10):
            self.assertLess(operations.fetch(port, "/", method="POST", body=reading).status, 300)
        self.assertEqual((self.lines(), self.rest()), (readings(10), readings(10)))

    def test_mistakes_are_refused(self):
        first = buffered(file("a"))
        for target, more, text in (
            ({"fanout": [first, buffered(file("b"), path="other")]}, {}, 'set another "name"'),
            ({"fanout": [first, buffered(file("b"), name="other")]}, {}, "is written by"),
            ({"fanout": [first, buffered(file("b"), name="other", path="./buffer/")]}, {}, "is written by"),
            (buffered(first, path="other"), {}, "behind another buffer"),
            (buffered(None), {}, "would be discarded"),
            (buffered(file("a", pth=1)), {}, "unknown key"),
            (buffered(file("a"), when_full="drop_oldest"), {"require": ["at_least_once"]}, "requires at_least_once"),
        ):
            with self.subTest(text):
                done = self.bridge("check", self.write("check.json", json.dumps({"routes": {"r": route(self.append([]), target, **more)}})))
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(text, done.stderr)

    def test_a_spool_reports_its_lag_before_the_output_connects(self):
        spool = {"dir_spool": {"path": "spool"}}
        self.send(readings(5), spool)
        nats = self.enterContext(servers.Nats())
        with nats.down():
            running = self.host(r=route(spool, nats.output(self.name)))
            self.wait_for_status(running, state="reconnecting", received=0, lag={"messages": 5})
            self.assertEqual(self.received(spool), readings(5))  # the question has not claimed the spool
            self.send(readings(3), spool)
        self.wait_for_status(running, state="running", delivered=3)


class Brokers(Case):
    def test_a_broker_reports_its_lag_and_keeps_its_messages_for_others(self):
        for kind in (servers.Kafka, servers.Rabbit, servers.Nats):
            with self.subTest(kind.type), kind.shared() as server:
                source, target = self.prepare(server=server)
                self.send(readings(5), target)
                running = self.host(r=route(source, unreachable()))
                self.wait_for_status(running, received=0, lag={"messages": 5})
                self.assertCountEqual(self.received(source), readings(5))
                self.wait_for_status(running, lag={"messages": 0})
                self.stop(running)

    def test_an_input_that_started_at_the_end_reports_its_lag(self):
        for kind in (servers.Nats, databases.Redis):
            with self.subTest(kind.type), kind() as server:
                source = server.input(self.name, start="latest")
                source[kind.type].pop("read_from_start", None)
                self.send(["old"], server.output(self.name))
                self.assertEqual(self.received(source), [])
                self.send(readings(5), server.output(self.name))
                self.until_early_lag(source, lambda lag: lag == {"messages": 5})
                self.assertEqual(self.received(source), readings(5))

    def test_the_documented_example_is_valid(self):
        page = pathlib.Path(operations.TREE, "docs/operate/disk-buffers.md").read_text()
        done = self.bridge("check", "--strict", self.write("routes.yaml", page.split("```yaml\n")[1].split("```")[0]))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("events_buffer", done.stdout)


if __name__ == "__main__":
    bridge.main()
