"""mqbridge reload, run --watch and --reload-on-sighup."""

import json
import shutil
import signal
import socket

import bridge
import operations
import servers
from operations import copying
from routes import file, numbers, route

YAML = """routes:
  r:
    input: {file: {path: in, format: lines}}
    output:
      file:
        format: lines
        path: %s
"""


class Case(operations.Case):
    def assert_flows_to(self, name, source="in"):
        line = f"probe {len(self.lines(source))}"
        self.append([line], source)
        self.until(lambda: line in self.lines(name))

    def serve_yaml(self, *arguments):
        self.settings = {}
        return self.wait_until_serving(self.start("run", *arguments, "--metrics-addr", f"127.0.0.1:{self.port}"))

    def reloads(self, result):
        return self.metrics()[f'mqbridge_reloads_total{{result="{result}"}}']


class Changes(Case):
    def test_routes_are_added_changed_removed_and_kept(self):
        for name in "abc":
            self.append([], name)
        running = self.serve({"kept": copying("a", "a.out"), "r": copying(), "gone": copying("b", "b.out")})
        self.assert_flows_to("out")
        self.wait_for_route("kept", state="running")
        since = self.route_status("kept")["since"]
        kept = dict(reversed(copying("a", "a.out").items())) | {"description": "new", "batch_size": 512}
        self.configure({"new": copying("c", "b.out"), "r": copying(target="out2"), "kept": kept})
        self.assertEqual(self.reload().stdout, "new: added\nr: changed\ngone: removed\nreloaded; 1 unchanged\n")
        self.assert_flows_to("out2")
        self.assert_flows_to("b.out", "c")
        self.assertEqual((self.route_status("kept")["since"], self.lines("out2")), (since, ["probe 1"]))
        outcome = json.loads(self.reload("--restart", "kept", "--json").stdout)
        self.assertEqual((outcome["result"], outcome["changed"], outcome["unchanged"]), ("applied", ["kept"], 2))
        self.stop(running)
        self.assertEqual({name: ledger["delivered"] for name, ledger in running.ledgers().items()}, {"kept": 0, "r": 2, "new": 1})

    def test_a_changed_route_finishes_what_is_in_flight(self):
        self.append(["slow"])
        self.serve({"r": route(copying()["input"], self.scripted({"delay_ms": 1500}))})
        self.until(self.sends)
        self.configure({"r": copying()})
        self.reload()
        self.assert_flows_to("out")
        self.assertEqual((self.lines(), self.route_status()["returned"]), (["probe 1"], 0))

    def test_the_reader_of_a_channel_restarts_while_its_writer_goes_on(self):
        def through_channel(**options):
            return {
                "writer": route(copying()["input"], {"memory": {"topic": "t"}}),
                "r": route({"memory": {"topic": "t"}}, file("out"), **options),
            }

        running = self.serve(through_channel())
        for size in range(1, 6):
            self.append(numbers(20000, (size - 1) * 20000))
            self.configure(through_channel(batch_size=size * 10))
            self.reload()
        self.wait_for_route("writer", delivered=100000)
        self.stop(running)
        self.assertEqual(self.lines(), numbers(100000))
        self.assertNotIn("was not drained", running.text)

    def test_routes_that_depend_on_a_changed_one_through_a_channel_restart_with_it(self):
        topic = {"memory": {"topic": "t", "subscribe_mode": True}}
        subscribers = {"writer": route(copying()["input"], topic), "r": route(topic, file("out")), "other": route(topic, file("other"))}
        running = self.serve(subscribers)
        self.append(numbers(50000))
        self.assertEqual(json.loads(self.reload("--restart", "r", "--json").stdout)["changed"], ["writer", "r"])
        self.until(lambda: set(self.lines()) == set(numbers(50000)))
        self.stop(running)
        queue = {"memory": {"topic": "t"}}
        self.serve({"writer": route(copying()["input"], queue), "r": route(queue, file("out"), exit_on_empty=True)})
        self.assert_flows_to("out")
        self.assertEqual(json.loads(self.reload("--restart", "writer", "--json").stdout)["changed"], ["writer", "r"])
        self.assert_flows_to("out")
        self.configure({"writer": route(copying()["input"], queue)})
        self.assertIn("the memory topic t would lose its last reader", self.reload(code=2).stderr)

    def test_a_stop_waits_for_the_reader_of_a_channel_to_return(self):
        queue = {"memory": {"topic": "t"}}
        writer = {"writer": route(copying()["input"], queue, batch_size=1)}
        running = self.serve(writer | {"r": route(queue, self.scripted({"delay_ms": 3000}), batch_size=1, send_window=1)})
        self.append(numbers(50))
        self.wait_for_route("writer", delivered=50)
        self.configure(writer | {"r": route(queue, file("out"))})
        self.addCleanup(bridge.Running(self.folder, ["reload"], summary=False).close)
        self.assertTrue(running.wait_for("reloading: "))
        self.stop(running)
        self.assertEqual(sorted([payload for _, payload in self.sends()] + self.lines()), sorted(numbers(50)))

    def test_a_pause_is_kept_and_a_failed_route_is_restarted(self):
        self.append(["too long"], "a")
        self.serve({"r": copying(), "failing": copying("a", "a.out", max_message_bytes=3) | {"on_error": "stop"}})
        self.wait_for_route("failing", state="failed")
        self.bridge("pause", "r")
        self.assertEqual(json.loads(self.reload("--json").stdout)["changed"], ["failing"])
        self.configure({"r": copying(target="out2"), "failing": copying("a", "a.out")})
        self.reload()
        self.wait_for_route(state="paused")
        self.wait_for_route("failing", delivered=1)

    def test_the_host_stays_when_its_last_route_is_disabled(self):
        running = self.serve({"r": copying()})
        self.configure({"r": copying() | {"enabled": False}})
        self.reload()
        self.assertEqual(operations.routes_at(self.port), {})
        self.configure({"r": copying()})
        self.reload()
        self.assert_flows_to("out")
        self.stop(running)

    def test_a_new_plugin_file_is_found(self):
        plugins = self.folder / "plugins"
        plugins.mkdir(mode=0o755)
        binary = shutil.copy(bridge.BINARY, self.folder)  # away from the plugins of the build
        for name in ("file", "admin"):
            shutil.copy(bridge.PLUGINS / f"libmqb_{name}.so", plugins)
        self.configure({"r": copying()})
        running = bridge.Running(self.folder, ["run", "routes.json"], binary=binary, plugins=plugins)
        self.addCleanup(running.close)
        self.wait_until_serving(running)
        self.configure({"r": route(copying()["input"], {"dir_spool": {"path": "spool"}})})
        self.assertIn('no plugin offers the endpoint "dir_spool"', self.reload(code=2).stderr)
        shutil.copy(bridge.PLUGINS / "libmqb_dir_spool.so", plugins)
        self.reload()
        self.append(["x"])
        self.until((self.folder / "spool/000000000.bin").exists)

    def test_a_setting_that_needs_a_restart_says_so(self):
        self.serve({"r": copying()})
        self.settings["log"] = {"level": "debug"}
        self.configure({"r": copying()})
        self.assertEqual(self.reload().stderr, "warning: the change to log takes effect when the host is restarted\n")

    def test_a_stop_during_a_reload(self):
        self.append(["slow"])
        running = self.serve({"r": route(copying()["input"], self.scripted({"delay_ms": 2000}))})
        self.until(self.sends)
        self.configure({"r": copying()})
        reloading = bridge.Running(self.folder, ["reload"], summary=False)
        self.addCleanup(reloading.close)
        self.assertTrue(running.wait_for("reloading: "))
        self.stop(running)
        self.assertIn(reloading.end(), (0, 1))
        self.assertEqual((running.ledgers()["r"]["delivered"], self.lines()), (1, []))


class Failures(Case):
    def test_every_prefix_of_a_file_is_refused(self):
        self.write("routes.yaml", YAML % "out")
        self.serve_yaml("routes.yaml")
        self.wait_for_route(state="running")
        since, text = self.route_status()["since"], YAML % "out2"
        for size in range(len(text)):
            with self.subTest(text[:size]):
                self.write("routes.yaml", text[:size])
                self.assertIn("the routes are unchanged", self.reload(code=2).stderr)
        self.assert_flows_to("out")
        self.assertEqual((self.route_status()["since"], self.metrics()["mqbridge_last_reload_successful"]), (since, 0))

    def test_a_file_that_is_still_being_written_is_refused(self):
        self.write("routes.yaml", YAML % "out")
        self.serve_yaml("routes.yaml")
        with open(self.folder / "routes.yaml", "w") as writer:
            print(YAML % "out2", file=writer, flush=True)
            self.assertIn("routes.yaml: is still open for writing", self.reload(code=2).stderr)
        self.reload("routes.yaml")
        self.assert_flows_to("out2")

    def test_the_files_are_checked_as_a_whole(self):
        (self.folder / "routes").mkdir()
        self.write("routes/a.yaml", YAML % "out")
        self.serve_yaml("routes")
        self.write("routes/a.yaml", YAML % "out2")
        self.write("routes/b.yaml", "routes: {b: {input: {static: x}, output: {file: {path: out2, format: lines}}}}\n")
        self.assertIn("routes/b.yaml:1:", self.reload("routes", code=2).stderr)
        self.assertIn("reloads only its own", self.reload(self.write("other.yaml", YAML % "x"), code=2).stderr)
        self.assert_flows_to("out")

    def test_a_route_that_cannot_be_created_rolls_everything_back(self):
        self.append([], "a")
        once = route({"static": {"body": "x", "count": 1}}, file("once"))
        self.serve({"r": copying(), "gone": copying("a", "a.out"), "once": once})
        self.bridge("pause", "gone")
        self.wait_for_route("once", state="completed")
        self.wait_for_route(state="running")
        listener = {"http": {"url": f"127.0.0.1:{servers.free_port()}", "tls": {"cert_file": "none.pem", "key_file": "none.key"}}}
        self.configure({"r": copying(target="out2"), "new": route(listener, {"null": {}})})
        self.assertRegex(self.reload(code=1).stderr, r'route "new" failed: .*none\.pem.*\n.*rolled back')
        self.assertEqual((set(operations.routes_at(self.port)), self.reloads("rolled_back")), ({"r", "gone", "once"}, 1))
        self.assertEqual((self.route_status("once")["state"], self.route_status("once")["delivered"]), ("completed", 1))
        self.wait_for_route("gone", state="paused")
        self.bridge("resume", "gone")
        self.assert_flows_to("out")
        self.assert_flows_to("a.out", "a")

    def test_a_working_route_whose_new_version_cannot_connect_is_rolled_back(self):
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.serve({"r": copying()})
        self.wait_for_route(state="running")
        self.configure({"r": route({"http": {"url": f"127.0.0.1:{taken.getsockname()[1]}"}}, file("out"))})
        self.assertRegex(self.reload(code=1).stderr, 'route "r" has not connected: .*Address already in use')
        self.assert_flows_to("out")

    def test_the_host_survives_a_secret_that_fails_both_versions(self):
        nats = self.enterContext(servers.Nats('authorization {token: "right-secret", timeout: 20}'))
        self.write("secret", "right-secret")
        self.serve({"r": route(nats.input("q", token="${file:secret}"), file("out"))})
        self.wait_for_route(state="running")
        self.write("secret", "wrong-secret")
        self.assertIn('the previous version of route "r" failed too', self.reload(code=1).stderr)
        self.write("secret", "right-secret")
        self.reload()
        self.wait_for_route(state="running")

    def test_a_route_that_cannot_deliver_is_replaced_without_loss(self):
        self.append(numbers(10))
        stuck = self.scripted({"answer": "never"})
        running = self.serve({"r": route(copying()["input"], stuck, shutdown_timeout="3s")})
        self.until(self.sends)
        self.configure({"r": copying()})
        self.reload()
        self.until(lambda: self.lines() == numbers(10))
        self.stop(running)
        self.assert_exact(running.ledgers()["r"])


class Triggers(Case):
    def test_watch_follows_the_symlink_swap_of_a_config_map(self):
        def publish(version, text):
            (self.folder / f"map/..{version}").mkdir(parents=True)
            self.write(f"map/..{version}/routes.yaml", text)
            (self.folder / "map/..data_tmp").symlink_to(f"..{version}")
            (self.folder / "map/..data_tmp").rename(self.folder / "map/..data")
            shutil.rmtree(self.folder / f"map/..{version - 1}", ignore_errors=True)

        publish(1, YAML % "out")
        (self.folder / "map/routes.yaml").symlink_to("..data/routes.yaml")
        self.serve_yaml("map", "--watch")
        publish(2, "routes: [\n")
        self.until(lambda: self.reloads("invalid") == 1)
        self.assert_flows_to("out")
        publish(3, YAML % "out2")
        self.until(lambda: self.reloads("applied") == 1)
        self.assert_flows_to("out2")
        self.assertEqual(self.reloads("invalid"), 1)

    def test_sighup_reloads_only_with_the_option(self):
        running = self.serve({"r": copying()}, "--reload-on-sighup")
        self.configure({"r": copying(target="out2")})
        running.process.send_signal(signal.SIGHUP)
        self.until(lambda: self.reloads("applied") == 1)
        self.assert_flows_to("out2")
        self.stop(running)
        running = self.serve({"r": copying()})
        running.process.send_signal(signal.SIGHUP)
        self.assertEqual(running.end(), 0)


if __name__ == "__main__":
    bridge.main()
