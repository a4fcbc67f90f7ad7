"""A base for tests in which several runs of one route share a state directory."""

import json

import routes
from routes import file, route


class Case(routes.Case):
    def resume(self, source, target=None, *options, **settings):
        text = json.dumps({"routes": {"r": route(source, target or file("out"), **settings)}})
        running = self.start("run", self.write("kept.json", text), "--state-dir", "kept", *options)
        running.state = "kept"
        return running

    def drain_again(self, source, **settings):
        """Returns the payloads and the plugin's counters."""
        self.write("out", "")
        running = self.resume(source, None, "--drain", **settings)
        self.assert_ended(running)
        return self.lines(), self.counts(running)

    def stall(self, source, messages, **settings):
        """Returns a host that holds at least so many messages, which its output does not accept."""
        running = self.resume(source, file("stalled") | {"steps": [{"delay": {"delay": "10m"}}]}, **settings)
        self.until(lambda: running.wait_a_moment() and self.status(running).get("in_flight", 0) >= messages)
        return running

    def command(self, *words, code=0):
        done = self.bridge(*words, "--state-dir", "kept")
        self.assertEqual(done.returncode != 0, code != 0, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def checkpoint(self, action, *options, code=0):
        return self.command("checkpoint", action, "r", "kept.json", *options, code=code)

    def state_file(self, pattern):
        (path,) = (self.folder / "kept").rglob(pattern)
        return path

    def until_delivered(self, running, payload):
        self.until(lambda: running.wait_a_moment() and payload in self.lines())

    def assert_competes(self, source, payloads):
        """A route that asks for order leaves the messages of another consumer alone, and is not called ordered."""
        running = self.resume(source, require=["ordered"])
        self.until_delivered(running, payloads[-1])
        self.stop(running)
        self.assertEqual(self.lines(), payloads)
        self.assertIn("not ordered", running.text)
        self.assertNotIn("to keep the order", running.text)

    def assert_damage_stops_the_route(self, source, pattern):
        self.state_file(pattern).write_text("damaged")
        running = self.resume(source, None, "--drain")
        self.assertEqual(running.end(), 1, running.text)
        self.assertIn("mqbridge checkpoint reset r", running.text)

    def assert_reports_creating(self, source, target, *descriptions):
        first, second = (self.check(source, target, "--connect") for _ in range(2))
        self.assertEqual((first.returncode, second.returncode), (0, 0), first.stdout + first.stderr)
        for description in descriptions:
            self.assertIn(description, first.stdout)
            self.assertNotIn(description, second.stdout)
