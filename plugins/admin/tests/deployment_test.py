"""What a deployment relies on: the verdict of `check`, readiness, and credentials that rotate or must not be shown."""

import json
import socket

import bridge
import operations
import servers
from operations import AUTHORIZED, TOKEN, copying
from routes import file, route

STRICT = "/readyz?strict=true"


class Case(operations.Case):
    def setUp(self):
        super().setUp()
        self.hook_port = servers.free_port()
        self.listener = {"http": {"url": f"127.0.0.1:{self.hook_port}", "path": "/hook", "method": "POST"}}


class Check(Case):
    def test_strict_fails_on_a_warning(self):
        self.configure({"r": copying()})
        done = self.bridge("check", "--strict", "routes.json")
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (0, "ok"))
        self.configure({"r": copying() | {"steps": [{"retry": {"multiplier": 0.5}}]}})
        done = self.bridge("check", "routes.json")
        self.assertEqual((done.returncode, done.stdout.splitlines()[0]), (0, "ok"))
        done = self.bridge("check", "--strict", "--connect", "routes.json")
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (2, "failed: --strict allows no warnings, and found 1"))
        self.assertFalse((self.folder / "out").exists())
        done = self.bridge("check", "--strict", "--json", "routes.json")
        self.assertEqual((done.returncode, json.loads(done.stdout)["ok"]), (2, False))

    def test_strict_fails_on_a_warning_that_is_logged_while_connecting(self):
        target = {"http": {"url": f"https://127.0.0.1:{self.hook_port}/${{message:id}}", "tls": {"accept_invalid_certs": True}}}
        for options, code in ((["--strict"], 0), (["--connect"], 0), (["--connect", "--strict"], 2)):
            done = self.check(file("in"), target, *options)
            self.assertEqual((done.returncode, "accept_invalid_certs" in done.stderr), (code, "--connect" in options), done.stderr)
        report = json.loads(self.check(file("in"), target, "--connect", "--strict", "--json").stdout)
        self.assertEqual((report["ok"], [len(end["warnings"]) for end in report["connects"]]), (False, [0, 1]))
        self.assertEqual(self.check(file("missing"), file("out"), "--connect", "--strict").returncode, 1)

    def test_the_locks_of_the_running_host_are_no_failure_but_foreign_ones_are(self):
        spool = {"dir_spool": {"path": "spool"}}
        definitions = {
            "r": route(copying()["input"], {"fanout": [spool, file("out")]}, require=["at_least_once", "ordered"]),
            "drain": route(spool, file("drained")),
            "phases": route({"sequence": {"endpoints": [self.append([], "old"), self.append([], "recent")]}}, file("all")),
        }
        self.serve(definitions)
        for name in definitions:
            self.wait_for_route(name, state="running")
        done = self.bridge("check", "--connect", "--strict", "routes.json")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("r: input.file: not tried: the running host uses the file ", done.stdout)
        self.assertIn("already has a reader", self.bridge("check", "--connect", "routes.json", "--state-dir", "other").stdout)
        definitions["r"]["output"]["fanout"].append(file("nowhere/out"))
        self.configure(definitions)
        self.assertRegex(self.bridge("check", "--connect", "routes.json").stdout, "r: output.fanout: does not connect: .*nowhere/out")

    def test_a_limit_is_named_and_is_no_warning(self):
        target = {"nats": {"url": "nats://127.0.0.1:1", "stream": "s", "subject": "s.a", "stream_max_messages": 50}}
        done = self.check(self.listener, target, "--strict")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout, r"\nr: limit: output\.nats: .*\b50\b")
        [described] = json.loads(self.check(self.listener, target, "--json").stdout)["routes"]
        self.assertRegex("\n".join(described["limits"]), r"output\.nats: .*\b50\b")

    def test_an_input_that_ends_with_the_process_names_that_limit(self):
        for source in ({"memory": {"topic": "t"}}, {"stream_buffer": {"topic": "t", "correlation_id": "c"}}):
            self.assertRegex(self.check(source, file("out")).stdout, r"\nr: limit: input\.\w+: .*lost in a crash")

    def test_the_verdict_is_last(self):
        done = self.check(file("missing"), file("out"), "--connect")
        self.assertNotIn("ok", done.stdout.splitlines())
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (1, "failed: 1 of 2 connections"))

    def test_what_is_created_is_reported(self):
        target = self.enterContext(servers.Nats()).output(self.name)
        self.assertRegex(self.check({"static": "x"}, target, "--connect").stdout, f"r: output.nats: connects; created .*{self.name}")
        self.assertEqual(json.loads(self.check({"static": "x"}, target, "--connect", "--json").stdout)["connects"][1]["created"], [])

    def test_the_port_of_the_running_host_is_no_failure_but_a_foreign_one_is(self):
        with socket.create_server(("127.0.0.1", self.hook_port)):
            self.serve({"r": route(self.listener, {"null": {}})})
            self.configure({"r": route(self.listener, {"null": {}}, startup_timeout="500ms")}, "impatient.json")
            self.assertIn("r: input.http: does not connect", self.bridge("check", "--connect", "impatient.json").stdout)
        self.wait_for_route(state="running")
        done = self.bridge("check", "--connect", "routes.json")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn(f"r: input.http: not tried: the running host listens on 127.0.0.1:{self.hook_port}\n", done.stdout)


class Readiness(Case):
    def test_the_strict_form_follows_the_routes_that_listen(self):
        self.assertIn(f"readinessPath: {STRICT}\n", (operations.TREE / "packaging/helm/mqbridge/values.yaml").read_text())
        self.serve({"r": route(self.listener, {"null": {}}), "load": copying("missing")})
        self.wait_for_route(state="running")
        self.assertEqual([self.get(path).status for path in ("/readyz", STRICT)], [503, 200])
        self.append([], "missing")
        self.bridge("pause", "r")
        self.wait_for_route(state="paused")
        self.wait_for_route("load", state="running")
        self.assertEqual([self.get(path).text for path in ("/readyz", STRICT)], ["ready\n", "r: paused\n"])

    def test_without_a_listener_every_route_counts(self):
        self.serve({"r": copying("missing")})
        self.assertEqual(self.get(STRICT).status, 503)


class Credentials(Case):
    def test_the_admin_token_follows_its_file(self):
        def statuses():
            return [self.get("/api/letters?route=r", {"Authorization": f"Bearer {token}"}).status for token in (TOKEN, TOKEN.upper(), "")]

        self.write("token", TOKEN)
        self.settings["admin"]["token"] = "${file:token}"
        running = self.serve({"r": copying()})
        self.assertEqual(statuses(), [200, 401, 401])
        self.write("token", TOKEN.upper() + "\n")
        self.assertEqual(statuses(), [401, 200, 401])
        self.assertEqual(self.reload().stderr, "")
        self.write("token", "")
        self.assertEqual(statuses(), [503, 503, 503])
        self.assertTrue(running.wait_for("requests that need admin.token are refused"))
        self.write("token", TOKEN)
        self.assertEqual(statuses(), [200, 401, 401])

    def test_dead_letters_and_taps_mask_the_credentials_of_callers(self):
        def post():
            headers = dict.fromkeys(("Authorization", "Cookie", "api_key", "X-Functions-Key"), "hush")
            headers |= {"Referer": "http://localhost/?page=2&access_token=hush", "Idempotency-Key": "visible"}
            return operations.fetch(self.hook_port, "/hook?token=hush&a=1", headers, "POST", "too long")

        self.serve({"r": route(self.listener, file("out", max_message_bytes=1))})
        self.wait_for_route(state="running")
        tap = self.spawn(bridge.BINARY, "tap", "r", "--json", "--limit", "1", "--state-dir", "state")
        self.until(lambda: post() and tap.poll() is not None)
        self.until(lambda: self.route_status()["dead_lettered"])
        messages = [self.bridge("dlq", "show", "1", *options).stdout for options in ([], ["--json"])]
        messages += [self.get("/api/letter?id=1", AUTHORIZED).text, *self.lines("mqbridge.log")]
        self.assertEqual(len(messages), 4)
        for text in (*messages, self.bridge("dlq", "list", "--json").stdout, self.get("/api/letters?route=r", AUTHORIZED).text):
            self.assertNotIn("hush", text)
            self.assertIn("***", text)
        for text in messages:
            self.assertIn("visible", text)
            self.assertIn("?page=2&access_token=***", text)
        self.assertIn("cookie (text): hush", self.bridge("dlq", "show", "1", "--reveal").stdout)


if __name__ == "__main__":
    bridge.main()
