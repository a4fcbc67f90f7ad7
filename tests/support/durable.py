"""The parts of the broker contract that hold for every endpoint which keeps messages. A test mixes them into a routes.Case."""

import contextlib
import json

import bridging
import contract
import proxy
import servers
from routes import file, numbers, route


class Queue:
    test_check_connect_moves_nothing = contract.Queues.test_check_connect_moves_nothing
    test_nothing_is_acknowledged_before_the_output_has_it = contract.Queues.test_C034_nothing_is_acknowledged_before_the_output_has_it

    def lag_while_stalled(self, source):
        """The lag of a route that holds one message, which its output never accepts."""
        stalled = self.scripted(*[{"answer": "again"}] * 1000)
        running = self.host(r=route(source, stalled, batch_size=1, send_window=1, max_in_flight_bytes=1))
        lags = []  # any status may lack the lag, because the host waits only 200 ms for the source
        self.until(lambda: self.sends() and (lags.append(self.status(running).get("lag")) or lags[-1]))
        with contextlib.closing(running):
            return lags[-1]

    def transfer(self, source, target):
        done = self.bridge("transfer", source, target, "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.splitlines()

    def assert_fails(self, source, target, pattern, **more):
        self.assertRegex(self.drain(source, target, code=1, **more).text, pattern)

    def send_envelopes(self, rows, target):
        source = self.append((json.dumps({"message_id": n + 1} | row) for n, row in enumerate(rows)), "envelopes")
        return self.drain({"file": source["file"] | {"format": "envelope_text"}}, target)

    def errors(self, running):
        return [letter["error"] for letter in self.dead_letters(running)]


class FastQueue(Queue):
    test_a_clean_stop_repeats_nothing = contract.Queues.test_C006_a_clean_stop_repeats_nothing


class Served(FastQueue):
    """For a server with a socket."""

    def through(self, front, side):
        return getattr(self.server, side)(self.name, url=self.server.url(port=front.port), request_timeout="1s")

    def test_a_server_that_falls_silent_is_left_and_nothing_is_lost(self):
        self.prepare()
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        writer = route(self.append(numbers(5)), self.through(front, "output"))
        running = self.host(w=writer, r=route(self.through(front, "input"), file("out")))
        self.until(lambda: len(self.lines()) >= 5)
        front.silence()
        self.append(numbers(5, 5))
        self.until(lambda: running.wait_a_moment() and set(self.lines()) == set(numbers(10)))


class Database(Served, bridging.Destinations):
    """For a server with users, and a list of them in `url`."""

    server_list = bridging.Maintenance.server_list
    test_failover = bridging.Maintenance.test_a_route_uses_the_server_that_is_up_at_its_start_and_after_a_lost_connection

    def test_tls_verifies_the_server_and_no_output_shows_the_password(self):
        self.server = server = self.enterContext(type(self.server)(is_secure=True))
        server.add_user()
        files = {"ca_file": "ca.pem", "cert_file": "client.pem", "key_file": "client.key"}
        tls = {option: str(server.folder / name) for option, name in files.items()}
        good = {"url": server.url("localhost"), "username": "ada", "password": servers.PASSWORD, "tls": tls}
        stranger = tls | {"ca_file": str(server.folder / "stranger.pem")}
        for change, error in (
            ({}, None),
            ({"tls": tls | {"key_file": str(server.folder / "locked.key"), "cert_password": servers.PASSWORD}}, None),
            ({"tls": stranger | {"accept_invalid_certs": True}}, None),
            ({"tls": stranger}, "(?i)certificate"),
            ({"url": server.url()}, "(?i)certificate|mismatch"),
            ({"password": servers.PASSWORD + "x"}, "authentication failed|Access denied|WRONGPASS"),
        ):
            with self.subTest(change):
                done = self.check({"static": "x"}, server.output(self.name, **good | change), "--connect")
                self.assertEqual(done.returncode, 1 if error else 0, done.stdout + done.stderr)
                self.assertRegex(done.stdout + done.stderr, error or "connects")
                self.assertNotIn("S3cr3t", done.stdout + done.stderr)
        self.send(numbers(3), server.output(self.name, **good))
        self.assertEqual(self.received(server.input(self.name, **good)), numbers(3))
        bridging.Maintenance.assert_rereads_secrets(self, server, good)

    def test_the_store_keeps_keys_between_runs(self):
        deduplicated = file("in") | {
            "steps": [{"deduplication": {"store": self.server.url(), "key": "${message:payload}", "ttl": "10m"}}]
        }
        for count in (1500, 2000):
            self.write("in", "".join(f"{n}\n{n}\n" for n in range(count)))
            self.assertEqual(self.host("--drain", **{f"A-{self.name}": route(deduplicated, file("out"))}).end(), 0)
            self.assertEqual(self.lines(), numbers(count))
