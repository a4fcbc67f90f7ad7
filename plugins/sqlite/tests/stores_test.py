"""The embedded stores and that in memory: what they keep, their bounds, and all that can be wrong with them."""
import contextlib
import os
import pathlib
import random
import re
import sqlite3
import unittest.mock

import bridge
import routes
import stateful
from routes import file, numbers, route
from stateful import counted, keyed, once, through


class SharedFile(stateful.Shared, routes.Case):
    store = "sqlite://keys.db"


class Embedded(stateful.Lasting, routes.Case):
    store = "sled://keys?durable=true"

    def sql(self, statement):
        with contextlib.closing(sqlite3.connect(self.folder / "keys/store.sqlite", isolation_level=None)) as store:
            return store.execute(statement).fetchall()

    def surroundings(self):
        library = self.folder / "libsurroundings.so"  # LD_PRELOAD cannot name a build directory with a space
        library.symlink_to(bridge.BUILD / "tests/stateful/libsurroundings.so")
        self.enterContext(unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(library)))

    def refusal(self, store="keys"):
        """What a host says that cannot use it. Its messages are not lost."""
        source = self.append(numbers(2000, 1000))
        text = self.drain(through(source, once(store)), file("out"), code=1).text
        self.assertEqual(self.received(source)[-1000:], numbers(1000, 2000))
        return text

    def test_a_second_host_waits_until_the_first_one_has_gone(self):
        first = self.host(r=route(through(self.append("a"), once("keys")), file("out")))
        self.until(self.lines)
        second = self.host("--drain", r=route(through(self.append("ab", "other"), once("keys")), file("second")))
        self.assertTrue(second.wait_for(r"deduplication\.store\.embedded: '.*/keys/store\.sqlite' is locked by another process"), second.text)
        self.stop(first)
        self.assertEqual((second.end(), self.lines("second")), (0, ["b"]))

    def test_damage_stops_the_route(self):
        self.received(through(self.append(numbers(2000)), once("keys")))
        path = self.folder / "keys/store.sqlite"
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        good = path.read_bytes()
        for damaged in (b"no database" * 500, good[:len(good) // 2], good[:5 * 4096] + random.Random(1).randbytes(len(good) - 5 * 4096)):
            path.write_bytes(damaged)
            self.assertRegex(self.refusal(), "store.sqlite' is damaged .* move the file away")
            self.assertEqual(path.read_bytes(), damaged)

    def test_a_newer_format_is_refused(self):
        self.received(through(self.append("a"), once("keys")))
        self.sql("UPDATE mqb_store SET format = 3")
        self.assertIn("has the format 3, and this plugin reads 1 and 2", self.refusal())

    def random_keys(self, count):
        chance = random.Random(1)
        return [chance.randbytes(16).hex() for _ in range(count)]

    def test_random_keys_do_not_cost_a_page_each(self):
        keys = self.random_keys(60_000)
        running = self.host(r=route(through(self.append(keys), once("keys")), None))
        self.until(lambda: self.status(running).get("delivered") == len(keys))
        written = int(re.search(r"wchar: (\d+)", pathlib.Path(f"/proc/{running.process.pid}/io").read_text())[1])
        self.stop(running)
        self.assertLess(written / len(keys), 1000, "without the log it is about 3,000")
        self.assertEqual(self.sql("SELECT format, (SELECT count(*) FROM mqb_entries) FROM mqb_store"), [(1, len(keys))])
        self.assertEqual(self.sql("SELECT name FROM sqlite_schema WHERE name = 'mqb_log'"), [])

    def test_a_kill_loses_no_key_that_is_not_merged_yet(self):
        keys = self.random_keys(30_000)
        step = counted("keys?cache_bytes=2MiB&table=t")
        rows = [f'{{"k":"{key}"}}' for key in keys]
        running = self.host(r=route(through(self.append(rows), step), None))
        self.until(lambda: self.status(running).get("delivered") == len(keys))
        running.close()
        shared = counted("sqlite://keys/store.sqlite?table=t", read_only=True)
        self.assertEqual(stateful.counts(self.received(through(self.append(rows, "again"), shared))), [(key, 2) for key in keys])
        self.assertEqual(self.sql("SELECT format FROM mqb_store"), [(1,)])

    def test_a_network_file_system_is_refused(self):
        self.surroundings()
        self.assertIn("is on a network file system (NFS)", self.refusal("nfs-mount/keys"))

    def test_a_full_store_holds_its_route_up_until_keys_expire(self):
        running = self.drain(through(self.append(numbers(5000)), once("keys?max_bytes=64KiB", ttl="1s")), file("out"), batch_size=100)
        self.assertIn("is full: free space on its disk, or raise max_bytes", running.text)
        self.assertEqual(self.lines(), numbers(5000))
        self.assertLessEqual((self.folder / "keys/store.sqlite").stat().st_size, 65536)

    def test_a_route_whose_store_stays_full_can_be_stopped_and_goes_on_with_more_room(self):
        source = self.append(numbers(9000))
        running = self.host(r=route(through(source, once("keys?max_bytes=64KiB")), file("out"), batch_size=100, shutdown_timeout="2s"))
        self.until(lambda: "is full" in (self.status(running).get("cause") or ""))
        running.process.terminate()
        code = running.end()
        ledger = running.ledgers()["r"]
        # The store can fill up after the messages were delivered, when their keys are confirmed.
        self.assertEqual((ledger["state"], code), ("stopped", 0 if ledger["delivered"] == ledger["received"] else 1), running.text)
        self.assertLess(ledger["delivered"], 9000)
        self.drain(through(source, once("keys")), file("out"))
        self.assert_all(self.lines(), numbers(9000), 800)

    def test_setting_the_clock_expires_no_key_and_keeps_none_for_ever(self):
        self.surroundings()
        running = self.host(r=route(through(self.append([]), once("keys")), file("out")))
        for days, key in ((365, "a"), (700, "b"), (0, "c")):
            self.write("days", "." * days)
            self.append(["a", key])
            self.until(lambda: key in self.lines())
        self.stop(running)
        self.assertEqual((self.lines(), self.received(through(self.append("abc"), once("keys")))), (list("abc"), []))
        self.write("days", ".")  # a day has passed while no host ran
        self.assertEqual(self.received(through(self.append("ab"), once("keys"))), list("ab"))
        self.assertEqual(self.sql("SELECT key FROM mqb_entries"), [(b"1:a",), (b"1:b",)])


class Bounds(routes.Case):
    def test_a_full_memory_store_fails_the_route_and_lets_no_duplicate_pass(self):
        running = self.drain(through(self.append("abaca"), once("memory://?max_keys=2")), file("out"), batch_size=1, code=1)
        self.assertIn("is full; raise max_keys", running.text)
        self.assertIn(self.lines(), ([], ["a"], ["a", "b"]))  # the failure can overtake the messages in flight

    def test_memory_forgets_its_oldest_keys_and_says_so(self):
        running = self.drain(through(self.append("abcdeea"), once("memory://?max_keys=2&on_full=evict")), file("out"), batch_size=1, send_window=1)
        self.assertEqual((self.lines(), running.ledgers()["r"]["counts"]), (list("abcdea"), {"store.forgotten": 4}))
        self.assertEqual(running.text.count("raise max_keys"), 1)

    def test_the_host_stays_within_the_bound_and_12_MiB_besides_its_code(self):
        count = 600_000
        self.append(keyed(count, count))
        for step in (once("memory://?max_bytes=8MiB&on_full=evict"), once("keys?cache_bytes=8MiB"), counted("sums?cache_bytes=4MiB", max_bytes="4MiB"),
                           counted(None, consistency="single_writer", max_bytes="8MiB", on_full="evict")):
            with self.subTest(step):
                running = self.host(r=route(through(file("in"), step), None))
                self.until(lambda: self.status(running).get("delivered") == count)
                status = pathlib.Path(f"/proc/{running.process.pid}/status").read_text()
                peak, code = (int(re.search(rf"{key}:\s*(\d+)", status)[1]) for key in ("VmHWM", "RssFile"))
                self.stop(running)
                self.assertLessEqual(peak - code, (8 + 12) * 1024, "KiB")

    def test_no_output_writes_into_a_store(self):
        done = self.check(through(file("in"), once("sqlite://out")), file("./out"))
        self.assertEqual(done.returncode, 2)
        self.assertIn('r.output.file.path: "./out" is the store of routes.r.input.steps[0].deduplication.store.path', done.stderr)

    def test_check_names_the_place_and_opens_nothing(self):
        ask = {"from": {"static": "1"}, "into": "a"}
        for step, text in (
                (once("memroy://"), 'deduplication.store: no plugin offers the store "memroy"; did you mean memory?'),
                (once("keys?durabel=true"), 'store.durabel: unknown key (did you mean "durable"?)'),
                (once("sled://"), "store.path: missing"), (once(None), "deduplication.store: missing"), (once([]), "a store must be a URL"),
                (once("sqlite:/keys"), "a store must be a URL"),
                (once("keys", sled_path="k"), 'sled_path: is another name for "store"'), (once("keys", key="x"), "key: does not depend on the message"),
                (counted("keys", fields={"n": "ema(v, 2)"}), "fields.n: expected ema(path, alpha or half-life)"),
                (counted("keys", fields={"n": "avg(v)"}), "fields.n: unknown function; available functions: count, sum(path)"),
                (counted("keys", expression="1"), 'needs either "expression" or "fields"'),
                ({"lookup": ask | {"from": {"null": {}}}}, "lookup.from: returns no responses"),
                ({"lookup": ask | {"entries": [ask | {"into": "a.b"}]}}, 'entries[0].into: would overwrite "a"'),
                ({"lookup": ask | {"cache_ttl": "5ms", "payload": "${gen:uuid}"}}, "cache_ttl: cannot be used with"),
                ({"weak_join": {"group_by": "g", "expected_count": 2, "timeout": "1ms", "required": ["a"]}}, "required: requires branch_by")):
            with self.subTest(text):
                done = self.check(through(file("in"), step), None)
                self.assertEqual((done.returncode, len(done.stderr.splitlines())), (2, 1), done.stderr)
                self.assertIn(text, done.stderr)
        self.assertEqual(os.listdir(self.folder), ["check.json"])


if __name__ == "__main__":
    bridge.main()
