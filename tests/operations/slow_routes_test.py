"""Slow routes are not taken for stuck ones. MQB_LONG=1: reloads of 1,000 routes."""

import collections
import json
import re
import time

import bridge
import operations
import servers
from operations import copying
from routes import LONG, file, route

ROUTES = 1000 if LONG else 60
bridge.PATIENCE *= 15 if LONG else 1


class SlowCalls(operations.Case):
    def block(self):
        self.append(["block"])
        self.bystander = {"other": route(self.append([], "empty"), None)}
        blocking = route(copying()["input"], {"unstable": {"path": "out"}}, shutdown_timeout="1s")
        running = self.serve(self.bystander | {"r": blocking})
        self.assertTrue(running.wait_for("blocked in unstable.send"), running.text)
        return running

    def test_a_route_that_stops_late_starts_again(self):
        running = self.block()
        self.configure(self.bystander | {"r": copying(target="next")})
        for _ in range(2):
            outcome = json.loads(self.reload("--json", code=1).stdout)
        self.assertEqual((outcome["result"], outcome["failed"]), ("applied", ["r"]))
        self.assertIn("is stuck: blocked in unstable.send", outcome["errors"][0])
        self.assertEqual([self.get(path).status for path in ("/healthz", "/healthz?strict=true", "/readyz")], [200, 503, 503])
        self.write("repaired", "")
        self.wait_for_route(state="running")
        self.append(["after"])
        self.until(lambda: "after" in self.lines("next"))
        self.assertEqual(self.get("/healthz?strict=true").status, 200)
        self.stop(running)

    def test_a_removed_route_that_stops_late_stays_removed(self):
        running = self.block()
        self.configure(self.bystander)
        self.reload(code=1)
        self.write("repaired", "")
        self.until(lambda: list(operations.routes_at(self.port)) == ["other"])
        self.stop(running)

    def test_a_route_whose_output_closes_late_starts_again(self):
        self.append(["linger"])
        running = self.serve({"r": route(copying()["input"], {"unstable": {"path": "out"}}, shutdown_timeout="2s")})
        self.wait_for_route(delivered=1)
        self.configure({"r": copying()})
        self.assertIn("is stuck", self.reload(code=1).stderr)
        self.write("repaired", "")
        self.wait_for_route(state="running")
        self.stop(running)

    def test_a_drain_with_overlapping_slow_calls_completes(self):
        messages = [f"sleep {400 + number * 137 % 400}" for number in range(40)]
        output = file("out") | {"steps": [{"unstable_step": {}}]}
        slow = route(self.append(messages), output, concurrency=4, batch_size=1, shutdown_timeout="3s")
        running = self.host("--drain", r=slow)
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(running.ledgers()["r"]["delivered"], len(messages))


class LargeReloads(operations.Case):
    def launch_all(self, definitions):
        self.configure(definitions)
        host = self.launch("routes.json")
        self.until(lambda: operations.responds(self.port, "/readyz"))
        return host

    def statuses(self):
        """An overloaded host can miss the listener's time limit."""
        responses = []
        self.until(lambda: responses.append(self.get("/routes")) or responses[-1].status == 200)
        return json.loads(responses[-1].text)["routes"].values()

    def reload_all(self, definitions, code=0):
        """Returns "-" for each stop and "+" for each start."""
        earlier = len(self.lines("host.log"))
        self.configure(definitions)
        exit_code = self.spawn(bridge.BINARY, "reload", "--state-dir", "state").wait(bridge.PATIENCE)
        self.assertEqual(exit_code, code, self.lines("mqbridge.log")[-5:])
        self.until(lambda: any(re.search("reloaded|rolled back", line) for line in self.lines("host.log")[earlier:]))
        self.assertEqual(collections.Counter(status["state"] for status in self.statuses()), {"running": len(definitions)})
        events = re.findall(r" r\d+: (stopped|\w+ to \w+:)", "\n".join(self.lines("host.log")[earlier:]))
        return "".join("-" if event == "stopped" else "+" for event in events)

    def test_three_reloads_of_all_routes_leave_all_running(self):
        server = self.enterContext(servers.Nats())
        # Not `prepare`, which adds a consumer: NATS allows a stream 1,000 by default.
        self.assertEqual(self.check({"static": "x"}, server.output("source"), "--connect").returncode, 0)
        self.prepare("target", server)

        def version(number):
            login = {"username": "ada", "password": f"password-{number}"}
            sources = [server.input("source", durable=f"r{n}", **login) for n in range(ROUTES)]
            return {f"r{n}": route(source, server.output("target"), batch_size=100 + number) for n, source in enumerate(sources)}

        host = self.launch_all(version(0))
        for number in (1, 2, 3):
            began = time.monotonic()
            events = self.reload_all(version(number))
            print(f"{ROUTES} routes reloaded in {time.monotonic() - began:.0f} s", flush=True)
            self.assertEqual(collections.Counter(events), {"-": ROUTES, "+": ROUTES})
            self.assertIn("+-", events)
        self.send(["one"], server.output("source"))
        self.until(lambda: all(status["delivered"] for status in self.statuses()))
        host.terminate()
        self.assertEqual(host.wait(bridge.PATIENCE), 0, self.lines("host.log")[-5:])

    def test_routes_that_exchange_their_files_all_stop_first_and_a_rollback_restores_all(self):
        def version(shift, **options):
            return {f"r{n}": route(file("in"), file(f"out{(n + shift) % 40}"), **options) for n in range(40)}

        self.launch_all(version(0))
        self.assertEqual(self.reload_all(version(1)), "-" * 40 + "+" * 40)
        broken = version(1, batch_size=7)
        broken["r0"] = route(
            file("in"), {"nats": {"url": f"nats://127.0.0.1:{servers.free_port()}", "subject": "s"}}, startup_timeout="1ms"
        )
        self.reload_all(broken, code=1)
        self.assertEqual(self.reload_all(version(1)), "")


if __name__ == "__main__":
    bridge.main()
