"""Routes with isolate: true, and an output that crashes, hangs or leaks."""

import json
import os
import pathlib
import re
import resource
import signal

import bridge
import operations
from operations import copying, with_steps
from routes import file, route

resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
os.environ["ASAN_OPTIONS"] = os.environ.get("ASAN_OPTIONS", "") + ":handle_segv=0:symbolize=0"


def unstable(limits=None, keys=None, **output):
    return route(file("in"), {"unstable": {"path": "out", **output}}, isolate=True, isolation=limits or {}, **(keys or {}))


def has_ended(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] == "Z"
    except OSError:
        return True


class Isolation(operations.Case):
    def put(self, lines, name="in"):
        with open(self.folder / name, "a") as source:
            source.writelines(f"{line}\n" for line in lines)

    def written(self, name="out"):
        return (self.folder / name).read_text().splitlines() if (self.folder / name).exists() else []

    def drain(self, definition, code=0):
        self.settings = {}
        self.configure({"r": definition})
        running = self.start("run", "routes.json", "--drain")
        self.assert_ended(running, code)
        self.assert_exact(running.ledgers()["r"])
        return running

    def child_of(self, running, number=1):
        self.assertTrue(running.wait_until(lambda: running.text.count("runs in process") >= number))
        return int(re.findall(r"runs in process (\d+)", running.text)[number - 1])

    def letters(self):
        return json.loads(self.bridge("dlq", "list", "--json").stdout)

    def test_fifty_faults_lose_nothing_and_do_not_touch_a_neighbour(self):
        count = 200_000
        self.put([], "other")
        running = self.serve(
            {"r": unstable({"hang_timeout": "300ms"}, fail_after=3900, failures=50), "next": copying("other", "other.out")}
        )
        self.wait_for_route("next", state="running")
        since = self.route_status("next")["since"]
        self.put(range(count))
        for number in range(1, 51):
            self.assertTrue(running.wait_until(lambda number=number: running.text.count("r: crashed") >= number))
            self.put([number], "other")
            self.wait_for_route("next", delivered=number, state="running", since=since)
        self.until(lambda: running.wait_a_moment() and self.written()[-1] == str(count - 1))
        self.assertEqual(set(self.written()), set(map(str, range(count))))
        for cause in ("SIGSEGV in plugin unstable.send", "SIGABRT in plugin unstable.send", "blocked in unstable.send for longer"):
            self.assertGreaterEqual(running.text.count(f"crashed: {cause}"), 16, running.text)
        self.assertEqual(self.letters(), [])
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)

    def test_a_message_that_always_crashes_is_dead_lettered_and_can_be_replayed(self):
        good = [str(n) for n in range(5000)]
        self.put([*good[:3000], "segfault", *good[3000:3010], "exit", *good[3010:]])
        running = self.serve({"r": unstable()})
        self.until(lambda: running.wait_a_moment() and self.written()[-1:] == good[-1:])
        self.assertEqual(set(self.written()), set(good))
        self.until(lambda: len(self.letters()) >= 2)
        self.assertEqual(
            {one["error"].split(": ")[-1] for one in self.letters()}, {"SIGSEGV in plugin unstable.send", "unstable.send called exit()"}
        )
        failed = self.bridge("dlq", "replay", "--route", "r")
        self.assertEqual(failed.returncode, 1, failed.stderr)
        self.assertIn("SIGSEGV in plugin unstable.send", failed.stdout + failed.stderr)
        self.write("repaired", "")
        self.assertEqual(self.bridge("dlq", "replay", "--route", "r").returncode, 0)
        self.assertEqual((set(self.written()) - set(good), self.letters()), ({"segfault", "exit"}, []))

    def test_a_common_payload_is_not_blamed_for_unrelated_crashes(self):
        self.put(["ON"] * 500)
        # On a busy disk, saving the file position can exceed a short timeout and cause another restart.
        running = self.drain(unstable({"hang_timeout": "5s"}, {"batch_size": 1}, fail_after=20, failures=8))
        self.assertEqual((running.ledgers()["r"]["counts"]["restarts"], self.letters()), (8, []), running.text)
        self.assertGreaterEqual(len(self.written()), 500)

    def test_adjacent_crashing_messages_do_not_fail_a_drain(self):
        self.put(["a", "segfault", "abort", "exit", "b"])
        self.drain(unstable(keys={"reconnect_interval": "50ms"}))
        self.assertEqual((set(self.written()), len({one["error"] for one in self.letters()})), ({"a", "b"}, 3))

    def test_each_limit_ends_the_process_and_says_why(self):
        for word, limits, cause in (
            ("leak", {"max_memory_bytes": "150 MiB"}, "exceeded max_memory_bytes (157286400 bytes); it runs file, unstable"),
            ("freeze", {"hang_timeout": "100ms"}, "has not responded within hang_timeout"),
            ("stall", {"stall_timeout": "200ms"}, "no message has reached the output unstable within stall_timeout"),
        ):
            with self.subTest(word):
                self.write("in", word + "\n")
                running = self.serve({"r": unstable(limits, {"shutdown_timeout": "100ms"})}, "--state-dir", word + ".state")
                self.assertTrue(running.wait_for("crashed: .*" + re.escape(cause)))
                self.assertTrue(has_ended(self.child_of(running)))
                self.child_of(running, 2)
                running.process.terminate()
                running.end()

    def test_a_drain_that_makes_no_progress_fails(self):
        self.put(["abort"])
        source = file("in", group="g")
        dead_letters = {"endpoint": {"unstable": {"path": "dead"}}}
        definition = route(source, {"unstable": {"path": "out"}}, isolate=True, reconnect_interval="50ms", dead_letters=dead_letters)
        self.assertRegex(self.drain(definition, code=1).text, "failed: SIGABRT in plugin unstable.send")

    def test_stores_handlers_and_ordering_keys_work_in_the_child(self):
        self.put(f"publish {n % 500}" for n in range(1000))
        source = with_steps(
            file("in"), {"deduplication": {"key": "${message:payload}", "ttl": "1m", "store": "sqlite://seen.db"}}
        )
        keys = {"isolate": True, "concurrency": 2, "order_by": "${message:payload}", "handler": {"name": "errand"}}
        ledger = self.drain(route(source, file("out"), **keys)).ledgers()["r"]
        self.assertEqual((ledger["state"], ledger["delivered"], ledger["duplicate"], len(self.written())), ("completed", 500, 500, 500))

    def test_an_operator_sees_and_controls_it_like_any_route(self):
        running = self.serve({"r": copying() | {"isolate": True}})
        self.put(["a", "b"])
        self.wait_for_route(delivered=2, state="running", lag={"bytes": 0})
        self.assertEqual(self.metrics()['mqbridge_message_latency_seconds_count{route="r"}'], 2)
        self.assertEqual(self.bridge("pause", "r").returncode, 0)
        self.wait_for_route(state="paused")
        self.put(["c"])
        os.kill(self.child_of(running), signal.SIGKILL)
        self.assertTrue(running.wait_for("crashed: its process was ended by SIGKILL"))
        self.child_of(running, 2)
        self.wait_for_route(state="paused", delivered=2, counts={"restarts": 1})
        self.assertEqual(self.bridge("resume", "r").returncode, 0)
        self.until(lambda: self.written()[-1] == "c")
        ticking = with_steps({"null": {}}, {"limiter": {"messages_per_second": 200}})
        self.configure({"r": route({"static": {"body": "tick"}}, ticking, batch_size=5, isolate=True)})
        self.reload()
        self.assertTrue(has_ended(self.child_of(running, 2)))
        self.assertRegex(self.bridge("tap", "r", "--limit", "2").stdout, r"\A(.*tick\n){2}\Z")

    def test_only_the_host_acts_on_a_signal_and_the_child_ends_with_it(self):
        running = self.serve({"r": copying() | {"isolate": True}})
        child = self.child_of(running)
        os.kill(child, signal.SIGTERM)
        self.put(["a"])
        self.wait_for_route(delivered=1)
        self.assertFalse(has_ended(child))
        running.process.kill()
        self.until(lambda: has_ended(child))

    def test_check_refuses_what_cannot_cross(self):
        jar = with_steps(file("out"), {"cookie_jar": {"shared_scope": "shop"}})
        for definition, code, text in (
            (
                route(file("in"), {"fanout": [{"memory": {"topic": "t"}}]}, isolate=True),
                2,
                "r.isolate: the memory topic t exists only inside",
            ),
            (route(file("in"), jar, isolate=True), 2, "r.isolate: a cookie_jar with shared_scope"),
            (route(file("in"), {"memory": {"url": "ipc://orders"}}, isolate=True), 0, ""),
            (copying() | {"isolation": {"hang_timeout": "5ms"}}, 0, "r.isolation: has no effect without isolate: true"),
        ):
            self.configure({"r": definition})
            done = self.bridge("check", "routes.json")
            self.assertEqual((done.returncode, text in done.stderr), (code, True), done.stderr)

    def test_check_refuses_to_split_what_routes_share_within_a_process(self):
        def listener(port, path, **more):
            return {"http": {"url": f"127.0.0.1:{port}", "path": path} | more}

        def deleting(path):
            return file(path, mode="subscribe", delete=True)

        for first, second, refused_at in (
            (listener(1, "/a"), listener(1, "/b", mode="listen"), "a.input.http.url"),
            (listener(1, "/a"), {"http": {"url": "http://127.0.0.1:1/b"}}, "a.input.http.url"),
            (listener(1, "/a"), listener(2, "/b"), None),
            ({"http": {"url": "http://127.0.0.1:1/", "mode": "poll"}},) * 2 + (None,),
            (deleting("in"), deleting("./in"), "a.input.file.path"),
            (deleting("in"), file("in", mode="subscribe"), None),
        ):
            for isolate in (True, False):
                lossy = {"require": ["at_most_once"]}
                self.configure({"a": route(first, file("a"), isolate=isolate, **lossy), "b": route(second, file("b"), **lossy)})
                done = self.bridge("check", "routes.json")
                is_refused = isolate and refused_at is not None
                self.assertEqual(done.returncode, 2 * is_refused, done.stderr)
                self.assertEqual(f"{refused_at}: is shared with the route b" in done.stderr, is_refused, done.stderr)
                self.assertNotIn("warning", "".join(line for line in done.stderr.splitlines() if "port of its own" in line))


if __name__ == "__main__":
    bridge.main()
