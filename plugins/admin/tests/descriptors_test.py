"""A host whose routes need more open files than its limits allow."""

import contextlib
import json
import os
import resource
import signal
import socket
from unittest import mock

import bridge
import operations
import servers
from routes import file, route

IDLE = route({"memory": {"topic": "t"}}, {"null": {}})


def listener(port):
    return {"http": {"url": f"127.0.0.1:{port}"}}


class Descriptors(operations.Case):
    def serve_within(self, soft, hard, definitions):
        self.configure(definitions)
        running = bridge.Running(
            self.folder, ["run", "routes.json"], preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
        )
        self.addCleanup(running.close)
        return self.wait_until_serving(running)

    def serve_with_door(self, **others):
        self.door = servers.free_port()
        running = self.serve_within(256, 256, {"door": route(listener(self.door), {"null": {}}), **others})
        self.wait_for_route("door", state="running")
        return running

    @contextlib.contextmanager
    def exhausted(self, running):
        with contextlib.ExitStack() as clients:
            for _ in range(300):
                clients.enter_context(socket.create_connection(("127.0.0.1", self.door)))
            self.assertTrue(running.wait_for("new connections must wait"))
            yield

    def test_the_soft_limit_is_raised(self):
        names = [f"r{number}" for number in range(40)]
        self.append(["x"])
        running = self.serve_within(64, 1024, {name: route(file("in"), file(name)) for name in names})
        self.until(lambda: running.wait_a_moment() and self.lines(*names) == ["x"] * len(names))
        self.assertNotIn("open files", running.text)

    def test_a_low_hard_limit_is_reported_with_the_needed_one(self):
        definitions = {f"r{number}": route(file("in"), file(f"out{number}")) for number in range(100)}
        running = self.serve_within(128, 128, {"idle": IDLE, **definitions})
        self.assertTrue(running.wait_for("the limit of 128 open files is too low for 101 routes; raise it to 2120 "))

    def test_operators_and_systemd_are_served_without_free_descriptors(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind("\0" + self.name)
        manager.settimeout(bridge.PATIENCE)
        with mock.patch.dict(os.environ, NOTIFY_SOCKET="@" + self.name):
            running = self.serve_with_door(idle=IDLE)
        with self.exhausted(running):
            for _ in range(10):  # more often than the reserve has descriptors
                self.assertEqual(self.get("/healthz").status, 200)
            status = self.bridge("status", "--json")
            self.assertEqual(json.loads(status.stdout)["routes"]["door"]["state"], "running")
            self.assertEqual(self.bridge("pause", "idle").returncode, 0)
            self.until(lambda: b"1 paused" in manager.recv(200))

    def test_a_reload_without_descriptors_does_not_call_the_file_truncated(self):
        running = self.start("run", self.write("routes.yaml", json.dumps({"routes": {"idle": IDLE}}) + "\n"), "--reload-on-sighup")
        self.assertTrue(running.wait_for("idle: memory to null"))
        self.until(lambda: self.bridge("status", "routes.yaml").returncode == 0)
        limits = resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        running.process.send_signal(signal.SIGHUP)
        self.assertTrue(running.wait_for("reload refused"), running.text)
        resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE, limits)
        self.assertIn("routes.yaml: cannot be read: Too many open files", running.text)

    def test_a_route_that_lacked_descriptors_at_its_start_recovers(self):
        (self.folder / "out").mkdir()
        running = self.serve_with_door(r=route(listener(servers.free_port()), file("out")))
        self.assertTrue(running.wait_for("r: not restarted, because it has never connected"))
        (self.folder / "out").rmdir()
        with self.exhausted(running):
            self.assertEqual(self.bridge("resume", "r").returncode, 0)
            self.assertTrue(running.wait_for("r: .*Too many open files"))
        self.wait_for_route(state="running")


if __name__ == "__main__":
    bridge.main()
