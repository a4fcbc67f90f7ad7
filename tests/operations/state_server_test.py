"""O02: the setting `state`, and stores on a real PostgreSQL behind it."""

import json
import secrets
import threading
import time

import bridge
import deployment
import servers
from operations import with_steps
from proxy import Proxy
from routes import file, route


def unique(target="out", **more):
    """Reads the whole file at each start, so that only its store prevents duplicates."""
    step = {"deduplication": {"store": "./seen", "key": "${message:payload}", "ttl": "10m"}}
    return route(with_steps(file("in", resume=False), step), file(target), **more)


class Server(deployment.Case):
    def drain_on_new_disk(self, definitions, *options):
        self.configure(definitions)
        done = self.bridge("run", "routes.json", "--drain", "--state-dir", f"disk{next(self.hosts)}", *options)
        self.assert_ended(done)

    def test_a_store_outlives_the_disk_also_of_an_isolated_route(self):
        long = secrets.token_hex(3000)
        lines = ["a", "it's \\x00", long + "1", long + "2"]
        self.append(lines)
        self.drain_on_new_disk({"r": unique()})
        self.append(["b"])
        self.drain_on_new_disk({"r": unique(isolate=True)})
        self.assertCountEqual(self.lines(), [*lines, "b"])
        self.assertFalse((self.folder / "seen").exists())

    def test_two_deployments_share_a_server_and_options_override_the_file(self):
        self.append(["a"])
        self.drain_on_new_disk({"r": unique()})
        self.drain_on_new_disk({"r": unique()}, "--state-deployment", "other")
        del self.settings["state"]
        self.drain_on_new_disk({"r": unique()}, *self.state_options)
        self.assertEqual(self.lines(), ["a", "a"])

    def test_in_an_outage_only_the_routes_that_need_the_server_wait(self):
        self.append(["a"])
        host = self.add_host("a", {"r": unique(), "plain": route(file("in"), file("plain"))})
        self.until(lambda: self.lines() == self.lines("plain") == ["a"])
        with self.postgres.down():
            self.append(["b"])
            self.until(lambda: "b" in self.lines("plain") and "state server" in json.dumps(host.status()))
            self.assertNotIn("b", self.lines())
        self.until(lambda: "b" in self.lines())

    def test_a_cursor_that_defers_its_saves_still_saves_the_last_row(self):
        self.postgres.sql(f"CREATE TABLE {self.name} (id int PRIMARY KEY)", f"INSERT INTO {self.name} SELECT generate_series(1, 5000)")
        source = self.postgres.table(self.name, cursor_column="id", group="c", checkpoint_store="embedded://cursors")
        for _ in range(2):
            self.drain_on_new_disk({"r": route(source, file("out"), batch_size=100)})
            self.assertEqual(len(self.lines()), 5000)

    def proxy_with(self, rewrite):
        proxy = self.enterContext(Proxy())
        proxy.target, proxy.rewrite = self.postgres.port, rewrite
        return self.postgres.url(port=proxy.port) + "?sslmode=disable"

    def test_a_write_may_upload_for_longer_than_a_transaction_may_idle(self):
        def delay_claims(piece):
            if b"leased".hex().encode() in piece:
                time.sleep(6)
            return piece

        self.append(["a"])
        self.drain_on_new_disk({"r": unique()}, "--state-url", self.proxy_with(delay_claims))
        self.assertEqual(self.lines(), ["a"])

    def test_a_host_that_is_cut_off_within_a_write_loses_its_locks(self):
        writers, is_cut_off, has_ended = set(), threading.Event(), threading.Event()
        self.addCleanup(has_ended.set)

        def hold_commits(piece):
            if threading.current_thread() in writers and b"COMMIT" in piece:
                is_cut_off.set()
                has_ended.wait()
            if b"leased".hex().encode() in piece:
                writers.add(threading.current_thread())
            return piece

        self.append(["a"])
        host = self.add_host("a", {"r": unique()}, state=self.shared["state"] | {"url": self.proxy_with(hold_commits)})
        self.until(is_cut_off.is_set)
        self.destroy(host)  # the proxy does not pass this on
        self.drain_on_new_disk({"r": unique()}, *self.state_options)
        self.assertEqual(self.lines(), ["a"])

    def assert_fenced(self, **options):
        self.use_etcd(lease_seconds=60)
        self.settings |= self.shared
        self.append(["a"])
        host = self.serve({"r": unique(exclusive=True, **options)}, "--state-dir", "disk", "--on-route-failure", "exit")
        self.until(lambda: self.lines() == ["a"])
        self.postgres.sql(f"UPDATE mqb_state SET version = 1 WHERE deployment = '{self.deployment}' AND table_name = 'fences'")
        self.append(["b"])
        self.assertEqual(host.end(), 1, host.text)
        self.assertIn("has lost the lease", host.text)
        self.assertNotIn("b", self.lines())

    def test_a_route_with_an_outdated_fence_cannot_write(self):
        self.assert_fenced()

    def test_an_isolated_route_has_the_fence_of_its_host(self):
        self.assert_fenced(isolate=True)

    def test_check_connect_tries_the_server_and_hides_the_password(self):
        self.configure({"r": route({"static": "x"}, {"null": {}})})
        self.assertIn("state.postgres: connects", self.bridge("check", "routes.json", "--connect").stdout)
        url = self.postgres.url(port=servers.free_port(), user="mqb:hunter22")
        done = self.bridge("check", "routes.json", "--connect", "--state-url", url)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("state.postgres: does not connect", done.stdout)
        self.assertNotIn("hunter22", done.stdout + done.stderr)

    def test_a_bad_setting_names_its_fix(self):
        url = self.postgres.url()
        for setting, text in (
            (url, "must be a map"),
            ({}, "needs the url of a server"),
            ({"url": "./state"}, "use state_dir"),
            ({"url": "mysql://127.0.0.1/d"}, "no plugin offers a state server for mysql://"),
            ({"url": url + "/table"}, "must end with the database"),
            ({"url": url, "deployment": "a b"}, "must have 1 to 128"),
        ):
            with self.subTest(text):
                self.settings["state"] = setting
                self.configure({"r": unique()})
                done = self.bridge("check", "routes.json")
                self.assertEqual((done.returncode, text in done.stderr), (2, True), done.stderr)

    def test_a_route_of_mq_bridge_may_be_named_state(self):
        definition = {"input": {"memory": {"topic": "t"}}, "output": {"null": {}}}
        done = self.bridge("check", self.write("bare.json", json.dumps({"state": definition})))
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_reload_does_not_make_the_state_local(self):
        self.serve({"r": unique()}, "--state-dir", "disk")
        self.until(lambda: self.bridge("status", "--state-dir", "disk").returncode == 0)
        del self.settings["state"]
        self.configure({"r": unique()})
        done = self.reload("--state-dir", "disk", code=2)
        self.assertIn("a reload cannot add or remove", done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
