"""`checkpoint set` and `reset` take the lease of an exclusive route, on a real etcd."""

import bridge
import failover
import operations
from routes import file, route


class Lease(failover.Case):
    def coordinator(self, port):
        return {"etcd": {"url": f"http://127.0.0.1:{port}"}}

    def test_a_route_that_runs_on_another_host_is_not_changed(self):
        self.coordinator_port = self.start_etcd()
        self.until(lambda: operations.responds(self.coordinator_port, "/health"))
        holder = self.add_host("a", route(file(self.write("in", "x\n"), group="g"), {"null": {}}))
        self.holder_among([holder])
        command = ("checkpoint", "reset", "r", "a.json", "--state-dir", "b.state")
        done = self.bridge(*command)
        self.assertEqual((done.returncode, "may be running on another host" in done.stderr), (1, True), done.stderr)
        holder.process.terminate()
        self.assertEqual(holder.process.wait(bridge.PATIENCE), 0)
        self.until(lambda: self.bridge(*command).returncode == 0)
        self.assertFalse((self.folder / "in.g.offset").exists())


if __name__ == "__main__":
    bridge.main()
