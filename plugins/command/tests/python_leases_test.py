"""The beanstalkd input of "Writing a plugin in Python" against a real server: leases, rejections and lag."""

import contextlib
import json
import os
import shutil
import socket
import subprocess
import unittest

import bridge
import routes
import servers
from python_plugin_test import blocks
from routes import file, numbers, route

_, JOBS, _ = blocks("python")
GUARANTEES = ["at_least_once", "keeps_position", "rejects"]
SCHEMA = {"type": "object", "properties": {"host": {"type": "string"}, "port": {"type": "integer"}}}
LEASE_SECONDS = 5
STALLED = {"memory": {"topic": "unread"}}


@unittest.skipUnless(shutil.which("beanstalkd"), "needs beanstalkd: ./dev setup command")
class Beanstalk(routes.Case):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.address = ("127.0.0.1", servers.free_port())
        server = self.enterContext(subprocess.Popen(["beanstalkd", "-l", self.address[0], "-p", str(self.address[1])]))
        self.addCleanup(server.kill)
        self.until(self.connect)
        self.source = {"jobs": {"host": self.address[0], "port": self.address[1]}}
        self.assertEqual(self.bridge("new", "plugin", "jobs", "--language", "python").returncode, 0)
        self.install(JOBS)

    def install(self, program, guarantees=GUARANTEES):
        self.write("jobs/jobs/__main__.py", program)
        manifest = json.loads(blocks("json")[0]) | {"input": {"guarantees": guarantees}, "schema": SCHEMA}
        del manifest["output"]
        self.write("jobs/jobs.plugin.json", json.dumps(manifest))

    def host(self, *options, **all_routes):
        return super().host("--plugin", "jobs/jobs.plugin.json", *options, **all_routes)

    def connect(self):
        with contextlib.suppress(ConnectionRefusedError), socket.create_connection(self.address, bridge.PATIENCE) as client:
            self.client = self.enterContext(client.makefile("rwb"))
            return True
        return False

    def ask(self, command):
        self.client.write(f"{command}\r\n".encode())
        self.client.flush()
        return self.client.readline().decode().split()

    def put(self, bodies, lease=600):
        return [self.ask(f"put 0 0 {lease} {len(body)}\r\n{body}")[1] for body in bodies]

    def statistics(self, command="stats"):
        text = self.client.read(int(self.ask(command)[1]) + 2).decode()
        return dict(line.split(": ", 1) for line in text.splitlines() if ": " in line)

    def count(self, name):
        return int(self.statistics()[name])

    def test_leases_outlast_a_stalled_output_and_the_rest_is_the_lag(self):
        first, *_ = self.put(numbers(500), LEASE_SECONDS)
        running = self.host(r=route(self.source, STALLED, batch_size=5))
        self.until(lambda: self.count("current-jobs-reserved") > 0)
        reserved_at = int(self.statistics(f"stats-job {first}")["age"])
        self.until(lambda: int(self.statistics(f"stats-job {first}")["age"]) > reserved_at + LEASE_SECONDS + 1)
        self.assertEqual(self.count("job-timeouts"), 0)
        self.until(lambda: self.status(running)["lag"])
        self.assertGreater(self.count("current-jobs-ready"), 0)
        self.until(lambda: self.status(running)["lag"] == {"messages": self.count("current-jobs-ready")})

    def test_exactly_the_failed_messages_are_buried(self):
        bodies = ["not json" if number % 7 == 3 else json.dumps({"n": number}) for number in range(100)]
        jobs = self.put(bodies)
        # The route gets each batch of the class in several parts.
        self.install(JOBS.replace("< max_messages", "< 25"))
        running = self.drain(self.source, file("out"), steps=[{"transform": "n"}], on_error="reject", batch_size=10)
        self.assertEqual(self.lines(), [str(number) for number in range(100) if number % 7 != 3])
        failed = [job for job, body in zip(jobs, bodies, strict=True) if body == "not json"]
        self.assertEqual([self.statistics(f"stats-job {job}")["state"] for job in failed], ["buried"] * 14)
        self.assertEqual((self.count("cmd-delete"), running.ledgers()["r"]["rejected"], self.dead_letters(running)), (86, 14, []))

    def test_rejecting_needs_the_guarantee(self):
        self.install(JOBS, ["at_least_once"])
        self.assertIn("reject needs an input that can reject", self.drain(self.source, file("out"), code=2, on_error="reject").text)

    def test_a_failure_of_lag_restarts_the_input_with_its_reason(self):
        self.install(JOBS.replace("stats-tube default", "stats-tube missing"))
        running = self.until_state(self.host(r=route(self.source, file("out"), reconnect_interval="10ms")))
        self.assertIsNone(self.status(running)["lag"])
        self.assertTrue(running.wait_for("TypeError"), running.text)
        self.put(["later"])
        self.until(lambda: self.lines() == ["later"])


if __name__ == "__main__":
    bridge.main()
