"""What the admin listener refuses, and what it never shows."""

import json
import pathlib
import re
import socket
import ssl

import bridge
import operations
import servers
from operations import AUTHORIZED, TOKEN, copying, with_steps
from routes import route

PROTECTED = [
    ("GET", "/api/letters?route=r"),
    ("GET", "/api/letter?id=1"),
    ("GET", "/api/tap?route=r&at=output"),
    ("GET", "/api/trace?value=x"),
    *(("POST", f"/api/{one}?route=r") for one in ("pause", "resume", "replay")),
]


class Configuration(operations.Case):
    def test_nothing_listens_unless_configured(self):
        self.settings = {}
        self.configure({"r": copying()})
        running = self.start("run", "routes.json")
        self.until(lambda: self.bridge("status").returncode == 0)
        self.assertNotIn("libmqb_admin", pathlib.Path(f"/proc/{running.process.pid}/maps").read_text())

    def test_the_three_ways_to_set_the_address(self):
        address, other = f"127.0.0.1:{self.port}", f"127.0.0.1:{servers.free_port()}"
        for self.settings, options in (
            ({"metrics_addr": address}, []),
            ({"admin": {"metrics_addr": address}}, []),
            ({"metrics_addr": other}, ["--metrics-addr", address]),
        ):
            self.stop(self.serve({"r": copying()}, *options))

    def test_a_port_in_use_starts_no_route(self):
        self.enterContext(socket.create_server(("127.0.0.1", self.port)))
        self.append(["a"])
        self.configure({"r": copying()})
        done = self.bridge("run", "routes.json")
        after_versions = re.sub(r"\A\S+ info plugins: .*\n", "", done.stderr)
        self.assertEqual(
            (done.returncode, after_versions, self.lines()),
            (2, f"mqbridge run: metrics_addr: cannot listen on 127.0.0.1:{self.port}: Address already in use\n", []),
        )

    def test_mistakes_are_reported_with_their_place(self):
        self.write("z.yaml", "routes: {r: {input: {static: x}, output: {null: {}}}}\n")
        for text, code, expected in (
            ("metrics_addr: 9090", 2, "a.yaml:1:1: metrics_addr: expected a host and a port"),
            ("metrics_addr: 127.0.0.1:99999", 2, "expected a host and a port"),
            ("admin: {metrics_addr: ':1', tokn: x}", 2, 'a.yaml:1:29: admin.tokn: unknown key (did you mean "token"?)'),
            ("admin: {metrics_addr: ':1', token: short}", 2, "admin.token: "),
            ("admin: {metrics_addr: ':1', cert_file: c}", 2, "a.yaml:1:1: admin: TLS needs both cert_file and key_file"),
            (f"admin: {{token: {TOKEN}}}", 0, "admin: has no effect without metrics_addr"),
        ):
            with self.subTest(text):
                done = self.bridge("check", self.write("a.yaml", text + "\n").name, "z.yaml")
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertIn(expected, done.stderr)

    def test_tls(self):
        servers.make_certificates(self.folder)
        self.settings["admin"] |= {"cert_file": "server.pem", "key_file": "server.key"}
        self.configure({"r": copying()})
        self.start("run", "routes.json")
        context = ssl.create_default_context(cafile=self.folder / "ca.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self.until(lambda: operations.responds(self.port, "/metrics", tls=context))
        self.assertRaises(OSError, self.get, "/metrics")


class Requests(operations.Case):
    def connect(self):
        return self.enterContext(socket.create_connection(("127.0.0.1", self.port), bridge.PATIENCE))

    def test_payloads_and_actions_need_the_token(self):
        self.append(["private payload"])
        self.serve({"r": copying(max_message_bytes=5)})
        self.wait_for_route(dead_lettered=1)
        for method, path in PROTECTED:
            with self.subTest(path):
                self.assertEqual(self.get(path, {}, method).status, 401)
                self.assertEqual(self.get(path, {"Authorization": f"Bearer {TOKEN}x"}, method).text, "The token is wrong.\n")
        self.assertEqual(self.route_status()["state"], "running")
        self.assertNotIn("warnings", self.route_status())
        self.assertEqual(self.get("/api/pause?route=r", AUTHORIZED).status, 405)
        self.assertEqual(self.get("/api/replay?route=r&id=x", AUTHORIZED, "POST").status, 400)
        self.assertEqual(self.get("/api/pause?route=x", AUTHORIZED, "POST").status, 409)
        self.assertEqual([self.get(path, AUTHORIZED, method).status for method, path in PROTECTED], [200] * len(PROTECTED))
        self.assertEqual(json.loads(self.get("/api/letter?id=1", AUTHORIZED).text)["payload"], "private payload")
        details = [json.loads(self.get("/api/topology", headers).text)["routes"]["r"][0]["detail"] for headers in ({}, AUTHORIZED)]
        self.assertEqual(details, ["", "in"])

    def test_without_a_token_they_are_disabled(self):
        del self.settings["admin"]["token"]
        self.serve({"r": copying()})
        for method, path in PROTECTED:
            for headers in ({}, {"Authorization": "Bearer "}, AUTHORIZED):
                response = self.get(path, headers, method)
                self.assertEqual((response.status, "Set admin.token" in response.text), (403, True))

    def test_cross_site_requests_and_foreign_hosts(self):
        self.settings["admin"]["allowed_hosts"] = ["bridge.example"]
        self.serve({"r": copying()})
        for headers, status in (
            ({"Origin": "http://other.example"}, 403),
            ({"Origin": "null"}, 403),
            ({"Origin": "http://127.0.0.1:1"}, 403),
            ({"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "navigate"}, 403),
            ({"Sec-Fetch-Site": "same-site"}, 403),
            ({"Host": "other.example"}, 403),
            ({"Host": "127.0.0.1.other.example"}, 403),
            ({"Origin": f"http://127.0.0.1:{self.port}"}, 200),
            ({"Host": "LOCALHOST:8000"}, 200),
            ({"Host": "[::1]:8000"}, 200),
            ({"Host": "bridge.example", "Sec-Fetch-Site": "same-origin"}, 200),
        ):
            with self.subTest(headers):
                self.assertEqual(self.get("/api/resume?route=r", AUTHORIZED | headers, "POST").status, status)

    def test_a_loopback_listener_checks_the_host_by_default(self):
        self.serve({"r": copying()})
        self.assertIn("admin.allowed_hosts", self.get("/metrics", {"Host": "other.example"}).text)

    def test_stalled_and_malformed_clients_block_nobody(self):
        self.serve({"r": copying()})
        stalled = [self.connect() for _ in range(100)]
        stalled[-1].sendall(b"GET /metrics HTTP/1.1\r\n")
        self.assertEqual(self.get("/metrics").status, 200)
        for data, status in (
            (b"GET / HTTP/1.1\r\nx: " + b"y" * 20000, 431),
            (b"\x00\x01 nonsense\r\n\r\n", 400),
            (b"GET /% HTTP/1.1\r\n\r\n", 400),
        ):
            link = self.connect()
            link.sendall(data)
            self.assertEqual(link.recv(12), b"HTTP/1.1 %d" % status)
        self.assertEqual(stalled[-1].recv(12), b"HTTP/1.1 408")

    def test_a_scraper_that_does_not_read_is_disconnected(self):
        running = self.serve(
            {f"{n:0600}": route({"memory": {"topic": f"t{n}"}}, {"null": {}}) for n in range(200)}, "--log-level", "warning"
        )
        link = self.connect()
        link.sendall(b"GET /metrics HTTP/1.1\r\n\r\n")
        self.assertTrue(running.wait_for("a client did not read its response within 10 seconds"))
        self.assertEqual(self.get("/healthz").status, 200)

    def test_no_secret_appears_even_one_that_a_reload_has_added(self):
        secrets = [TOKEN, "first-secret-value", "second-secret-value"]

        def leaking(number):
            """The secret is in the route's cause, and in the metadata, the payload and the error of a dead letter."""
            self.write(f"secret{number}", secrets[number])
            self.append([secrets[number]])
            refusal = self.scripted({"answer": "refused", "text": secrets[number]})
            source = with_steps(copying()["input"], {"metadata": {"set": {"key": f"${{file:secret{number}}}"}}})
            return {"r": route(source, refusal, dead_letters={"stop_after": 1})}

        running = self.serve(leaking(1))
        self.wait_for_route(state="paused")
        self.configure(leaking(2))
        shown = self.reload().stdout
        self.wait_for_route(state="paused", dead_lettered=2)
        for path in (
            "/metrics",
            "/routes",
            "/readyz",
            "/api/details",
            "/api/topology",
            "/api/letters",
            "/api/letter?id=1",
            "/api/letter?id=2",
        ):
            shown += self.get(path, AUTHORIZED).text
        shown += self.bridge("top", "--count", "1", "--interval", "0.1").stdout
        self.stop(running)
        self.assertIn('"payload":"***"', shown)
        self.assertEqual([secret for secret in secrets if secret in shown + running.text], [])


if __name__ == "__main__":
    bridge.main()
