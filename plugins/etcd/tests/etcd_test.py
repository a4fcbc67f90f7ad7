"""Exclusive routes on a real etcd. MQB_LONG=1 repeats each fault ten times."""

import json
import shutil

import bridge
import failover
import operations
import servers
from routes import LONG, file, route

IDLE = route({"memory": {"topic": "t"}}, {"null": {}})


class Etcd(failover.Case):
    def setUp(self):
        super().setUp()
        self.coordinator_port = self.start_etcd()
        self.until(lambda: operations.responds(self.coordinator_port, "/health"))
        self.options = {}

    def coordinator(self, port):
        return {"etcd": {"url": f"http://127.0.0.1:{port}"} | self.options}

    def call(self, method, headers=None, **body):
        response = operations.fetch(self.coordinator_port, f"/v3/{method}", headers, method="POST", body=json.dumps(body))
        self.assertEqual(response.status, 200, response.text)
        return json.loads(response.text)

    def leases(self):
        return self.call("kv/range", key="AA==", range_end="AA==").get("kvs", [])

    def enable_authentication(self):
        self.call("auth/user/add", name="root", password=servers.PASSWORD)
        self.call("auth/role/add", name="root")
        self.call("auth/user/grant", user="root", role="root")
        self.call("auth/enable")

    def serve_exclusive(self):
        self.settings["coordinator"] = self.coordinator(self.coordinator_port)
        return self.serve({"r": IDLE | {"exclusive": True}})

    def test_a_rotated_password_keeps_the_lease(self):
        def log_in(password):
            return {"Authorization": self.call("auth/authenticate", name="root", password=password)["token"]}

        self.enable_authentication()
        self.write("password", servers.PASSWORD)
        self.options = {"username": "root", "password": "${file:password}"}
        running = self.serve_exclusive()
        self.wait_for_route(state="running")
        self.write("password", "the next password")
        self.call("auth/user/changepw", log_in(servers.PASSWORD), name="root", password="the next password")
        root = log_in("the next password")
        [key] = self.call("kv/range", root, key="AA==", range_end="AA==")["kvs"]
        remaining = [int(self.call("kv/lease/timetolive", root, ID=key["lease"])["TTL"])]

        def is_renewed():
            remaining.append(int(self.call("kv/lease/timetolive", root, ID=key["lease"]).get("TTL", 0)))
            self.assertEqual(self.route_status()["state"], "running")
            return remaining[-1] > remaining[-2]

        for _ in range(2):  # etcd accepts the first keepalive without a login
            self.until(is_renewed)
        self.assertEqual(json.loads(self.reload("--json").stdout)["unchanged"], 1)
        self.stop(running)
        self.assertEqual(running.text.count("acquired the lease"), 1)
        self.assertNotIn("kvs", self.call("kv/range", root, key="AA==", range_end="AA=="))  # only the new password can release it

    def test_replaced_certificates_are_used(self):
        servers.make_certificates(self.folder)
        port = self.start_etcd("--cert-file=server.pem", "--key-file=server.key", "--trusted-ca-file=ca.pem", scheme="https")
        for name in ("trust", "identity"):
            shutil.copy(self.folder / "stranger.both", self.folder / name)
        self.options = {"url": f"https://localhost:{port}", "ca_file": "trust", "cert_file": "identity", "key_file": "identity"}
        self.serve_exclusive().wait_for("standby: .*certificate")
        self.assertEqual(self.get("/readyz?strict=true").status, 503)
        shutil.copy(self.folder / "ca.pem", self.folder / "trust")
        shutil.copy(self.folder / "client.both", self.folder / "identity")
        self.wait_for_route(state="running")

    def test_a_wrong_password_fails_the_check_and_readiness(self):
        self.enable_authentication()
        self.options = {"username": "root", "password": "wrong password"}
        self.serve_exclusive().wait_for("authentication failed")
        done = self.bridge("check", "--connect", "routes.json")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, "r: coordinator.etcd: does not connect: .*authentication failed")
        self.assertEqual([self.get(path).status for path in ("/readyz", "/readyz?strict=true")], [200, 503])

    def test_the_check_leaves_the_leases_as_they_are(self):
        running = self.serve_exclusive()
        self.wait_for_route(state="running")
        held = self.leases()
        self.assertIn("r: coordinator.etcd: connects\nok\n", self.bridge("check", "--connect", "routes.json").stdout)
        self.assertEqual(self.leases(), held)
        self.stop(running)
        self.assertEqual((self.bridge("check", "--connect", "routes.json").returncode, self.leases()), (0, []))

    def test_failover(self):
        self.assert_failover(10 if LONG else 1)

    def test_routes_are_balanced(self):
        self.assert_balanced_without_a_state_server()

    def test_a_thawed_holder_starts_no_new_read(self):
        self.assert_thawed_holder_reads_nothing()

    def test_the_child_of_a_frozen_holder_stops_by_itself(self):
        self.assert_thawed_holder_reads_nothing(isolate=True)

    def test_a_reload_keeps_the_lease_and_a_stop_hands_it_back(self):
        first = self.add_host("a", IDLE)
        self.holder_among([first])
        second = self.add_host("b", IDLE)
        self.until(lambda: f"_{first.process.pid}_" in (second.status().get("cause") or ""))
        self.assertEqual([operations.fetch(second.port, path).status for path in ("/readyz", "/readyz?route=r")], [200, 503])
        self.assertRegex(self.bridge("status", "--state-dir", "b.state").stdout, r"r +standby(.|\n)*r: the lease is held by ")
        leases = self.leases()
        for host in (first, second):
            self.configure_host(host, IDLE | {"batch_size": 1})
            self.assertEqual("has not been tried" in self.reload("--state-dir", f"{host.name}.state").stderr, host is second)
        self.assertIs(self.holder_among([first, second]), first)
        self.assertEqual(self.leases(), leases)
        for host in (second, first):
            host.process.terminate()
            self.assertEqual(host.process.wait(bridge.PATIENCE), 0)
        self.assertEqual(self.leases(), [])

    def test_a_reload_to_a_coordinator_that_does_not_respond_is_rolled_back(self):
        host = self.holder_among([self.add_host("a", IDLE)])
        self.options = {"url": f"http://127.0.0.1:{servers.free_port()}"}
        self.configure_host(host, IDLE | {"startup_timeout": "1s"})
        self.assertIn("has not connected: the coordinator failed", self.reload("--state-dir", "a.state", code=1).stderr)
        self.holder_among([host])

    def test_a_failed_route_gives_up_its_lease(self):
        self.append(["too long"])
        self.settings["coordinator"] = self.coordinator(self.coordinator_port)
        failing = route(file("in", resume=True), file("out", max_message_bytes=1), exclusive=True, on_error="stop")
        self.serve({"r": failing, "other": IDLE})
        self.wait_for_route(state="failed")
        self.until(lambda: not self.leases())
        self.write("in", "")
        self.bridge("resume", "r")
        self.wait_for_route(state="running")
        self.assertEqual(len(self.leases()), 1)

    def test_authentication_and_a_member_that_is_down(self):
        self.enable_authentication()
        urls = f"http://127.0.0.1:{servers.free_port()}, http://127.0.0.1:{self.coordinator_port}/"
        self.options = {"url": urls, "username": "root", "password": "wrong password"}
        host = self.add_host("a", IDLE)
        self.until(lambda: "authentication failed" in (host.status().get("cause") or ""))
        self.options["password"] = servers.PASSWORD
        self.configure_host(host, IDLE)
        self.reload("--state-dir", "a.state")
        self.holder_among([host])

    def test_tls_with_a_client_certificate(self):
        servers.make_certificates(self.folder)
        port = self.start_etcd("--cert-file=server.pem", "--key-file=server.key", "--trusted-ca-file=ca.pem", scheme="https")
        self.options = {"url": f"https://localhost:{port}", "ca_file": "ca.pem", "cert_file": "client.pem", "key_file": "client.key"}
        self.holder_among([self.add_host("a", IDLE)])


class Check(operations.Case):
    def assert_says(self, settings, definition, code, text):
        self.settings = settings
        self.configure({"r": definition})
        done = self.bridge("check", "routes.json")
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertRegex(done.stderr, text)

    def test_mistakes(self):
        exclusive, etcd = IDLE | {"exclusive": True}, {"etcd": {"url": "http://127.0.0.1:1"}}
        for coordinator, text in (
            (None, "r.exclusive: needs the top-level key coordinator"),
            ({"zookeeper": {}}, 'coordinator.zookeeper: no plugin offers the coordinator "zookeeper"'),
            ({"file": {}}, 'no plugin offers the coordinator "file"'),
            ({"lease_seconds": 5}, "expected the name of one coordinator"),
            (etcd | {"lease_seconds": 1}, "coordinator.lease_seconds: "),
            (etcd | {"balance": "evenly"}, "coordinator.balance: "),
            ({"etcd": {"url": "etcd:2379"}}, "coordinator.etcd: url: expected URLs such as"),
        ):
            with self.subTest(text):
                self.assert_says({"coordinator": coordinator}, exclusive, 2, text)
        self.assert_says({"coordinator": etcd}, IDLE, 0, "coordinator: has no effect")
        self.assert_says({"coordinator": {"kubernetes": None}}, exclusive, 0, r"\A\Z")

    def test_a_position_on_a_local_disk(self):
        settings, mongodb = (
            {"coordinator": {"kubernetes": {}}},
            {"url": "mongodb://h", "database": "d", "collection": "c", "start": "latest", "group": "c"},
        )
        sequence = {"endpoints": [file("a", resume=False), file("b", resume=False)], "group": "c"}
        for source, is_local in (
            (file("in", resume=True), True),
            ({"amqp": {"url": "amqp://h", "queue": "q", "queue_type": "stream"}}, True),
            ({"amqp": {"url": "amqp://h", "queue": "q"}}, False),
            ({"http": {"url": "http://h/", "mode": "sse"}}, True),
            ({"mongodb": mongodb | {"checkpoint_store": "file:///p"}}, True),
            ({"mongodb": mongodb | {"checkpoint_store": "cursors"}}, False),
            ({"sequence": sequence | {"checkpoint_store": "file:///p"}}, True),
            ({"sequence": sequence | {"checkpoint_store": "sqlite://p.db"}}, True),
        ):
            with self.subTest(source):
                self.assert_says(
                    settings, route(source, {"null": {}}, exclusive=True), 0, "the route is exclusive, but " if is_local else r"\A\Z"
                )
                self.assert_says({}, route(source, {"null": {}}), 0, r"\A\Z")

    def test_a_route_may_still_be_called_coordinator(self):
        done = self.bridge("check", self.write("old.json", json.dumps({"routes": {"coordinator": IDLE}})))
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    bridge.main()
