"""The host's part of exactly once between systems, from a file that every run reads again into SQLite."""

import contextlib
import json
import sqlite3

import bridge
import replay_cases
import routes
from routes import file, route

BY_ID = {"unique_id": {"id": "${payload:id}", "retention": "36h"}}
BY_HEADER = {"unique_id": {"id": "${metadata:idempotency-key}"}}
SPLIT = {"split": {"path": "items"}}


def source(*steps):
    return file("in", resume=False) | {"steps": list(steps)}


def table(name="entries"):
    return {"sqlx": {"url": "sqlite://ledger.db", "table": name, "insert_query": f"INSERT INTO {name} VALUES (${{payload:n}})"}}


class Host(routes.Case):
    def setUp(self):
        super().setUp()
        self.database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "ledger.db", isolation_level=None)))
        self.database.executescript("""
            CREATE TABLE entries (n INTEGER);
            CREATE TABLE others (n INTEGER);
            CREATE TRIGGER positive BEFORE INSERT ON entries WHEN new.n < 0 BEGIN SELECT RAISE(ABORT, 'negative'); END;
        """)

    def define(self, origin, target, *payloads, **options):
        self.write("in", "".join(json.dumps(payload) + "\n" for payload in payloads))
        self.write("r.json", json.dumps({"routes": {"r": route(origin, target, require=["exactly_once"]) | options}}))

    def command(self, *arguments, code=0):
        done = self.bridge(*arguments)
        self.assert_ended(done, code)
        return done.stdout + done.stderr

    def load(self, state="state"):
        self.command("run", "r.json", "--drain", "--state-dir", state)

    def replay(self, *options, state="state", code=0):
        return self.command("dlq", "replay", "--route", "r", "r.json", "--state-dir", state, *options, code=code)

    def letters(self, state="state"):
        return json.loads(self.command("dlq", "list", "--json", "--state-dir", state))

    def rows(self, name="entries"):
        return [n for (n,) in self.database.execute(f"SELECT n FROM {name} ORDER BY rowid")]

    def accept_all(self):
        self.database.execute("DROP TRIGGER positive")

    def test_check_names_the_obstacle(self):
        by_chance = {"switch": {"when": [{"if": "rand(9) > 4", "to": table()}], "default": table("others")}}
        partly = {"switch": {"when": [{"if": "n > 4", "to": table()}], "default": file("out")}}
        for origin, target, options, reason in (
            (file("in", delete=True), table(), {}, "input.file gives messages no lasting position"),
            (source(), file("out"), {}, "output.file cannot write"),
            (source(), {"fanout": [table(), table("others")]}, {}, "output.fanout cannot write"),
            (source(), partly, {}, "default.file cannot write"),
            (source(), by_chance, {}, "output.switch could send a redelivered message to another branch"),
            (source(), table() | {"steps": [{"pack": {}}]}, {}, "pack may keep state"),
            (source(), table() | {"steps": [{"retry": {}}]}, {}, "retry could give up"),
            (source(SPLIT, BY_HEADER), table(), {}, "same id to all parts"),
            ({"http": {"listen": "127.0.0.1:8080", "format": "jsonl"}, "steps": [BY_HEADER]}, table(), {}, "same id to all records"),
            (source(), table(), {"max_deliveries": 3}, "max_deliveries could dead-letter"),
        ):
            with self.subTest(reason):
                self.define(origin, target, **options)
                self.assertRegex(self.command("check", "r.json", code=2), "requires exactly_once, but .*" + reason)

    def test_check_prints_how_long_ids_are_kept(self):
        self.define(source(BY_ID), table())
        self.assertRegex(self.command("check", "r.json"), r"exactly once.*\n.*limit: .*unique_id: .*36h")
        self.assertIn("the output skips those that it has committed", " ".join(self.command("explain", "r.json").split()))

    def test_check_prints_that_branches_may_not_share_ids(self):
        self.define(source(BY_ID), {"switch": {"when": [{"if": "n > 4", "to": table()}], "default": table("others")}})
        self.assertRegex(self.command("check", "r.json"), "limit: .*switch: a known id with another payload")

    def test_an_empty_store_takes_a_batch_of_refusals_beyond_its_limit(self):
        self.define(source(), table(), {"n": -1, "text": "x" * 5000}, dead_letters={"max_bytes": 4096})
        self.load()
        self.assertEqual(len(self.letters()), 1)

    def test_the_route_can_be_tested_with_mocks(self):
        self.define(source(BY_ID), table())
        good, bad = {"payload": {"id": "a", "n": 1}}, {"payload": {"n": 2}}
        case = {"name": "ids", "input": [good, bad], "expect": {"sent": {"output": [good]}, "dead_letters": [bad]}}
        self.write("r.test.json", json.dumps({"tests": [case]}))
        self.assertIn("1 passed", self.command("test", "r.json"))

    def test_each_way_of_running_skips_what_is_committed(self):
        target = table() | {"steps": [{"filter": "n != 7"}]}
        for options in ({"isolate": True}, {"concurrency": 4}, {"require": ["exactly_once", "ordered"]}):
            with self.subTest(options):
                self.database.execute("DELETE FROM entries")
                target["sqlx"]["exactly_once_scope"] = next(iter(options))
                self.define(source(), target, *({"n": n} for n in range(50)), batch_size=4, **options)
                self.load()
                self.load()
                rows = sorted(self.rows()) if "concurrency" in options else self.rows()
                self.assertEqual(rows, [n for n in range(50) if n != 7])

    def test_switch(self):
        target = {"switch": {"when": [{"if": "n % 2 == 0", "to": table()}], "default": table("others")}}
        self.define(source(), target, *({"n": n} for n in range(50)), batch_size=4)
        self.load()
        self.load()
        self.assertEqual((self.rows(), self.rows("others")), (list(range(0, 50, 2)), list(range(1, 50, 2))))

    def test_a_dead_letter_is_stored_once_and_replayed_once(self):
        payloads = [{"n": n} | ({"ok": 1} if n > 0 else {}) for n in (1, -2, -2, 3, 4, 5)]
        self.define(source({"transform": {"schema": {"required": ["ok"]}}}), table(), *payloads)
        self.load()
        self.load("replica")
        document = json.loads((self.folder / "r.json").read_text())
        document["routes"]["r"] |= {"batch_size": 1, "send_window": 1}
        self.write("r.json", json.dumps(document))
        self.load()  # with other floors
        self.assertEqual((len(self.letters()), len(self.letters("replica"))), (2, 2))
        self.accept_all()
        self.define(source(), table())
        self.replay()
        self.replay(state="replica")
        self.assertEqual((self.rows(), self.letters(), self.letters("replica")), ([1, 3, 4, 5, -2, -2], [], []))

    def test_a_letter_from_before_the_requirement_is_replayed(self):
        self.define(source(), table(), {"n": -1}, {"n": -1}, require=[])
        self.load()
        self.accept_all()
        self.define(source(), table(), isolate=True)
        self.replay()
        self.assertEqual(self.rows(), [-1, -1])

    def test_a_target_route_does_not_drop_a_letter_whose_position_it_knows(self):
        self.define(source(), table(), {"n": -1})
        self.load()
        self.write("r.json", json.dumps({"routes": {"other": route(source(), table("others"), require=["exactly_once"])}}))
        self.load("elsewhere")
        self.assertIn("only its own route can tell", self.replay("--to-route", "other", code=1))
        self.replay("--to-route", "other", "--force")
        self.assertEqual((self.rows("others"), self.letters()), ([-1, -1], []))

    def test_a_reused_id_is_written_only_by_an_unchanged_replay(self):
        self.define(source(BY_ID), table(), {"id": "a", "n": 1}, {"id": "a", "n": 2})
        self.load()
        self.replay(code=1)
        self.assertEqual(self.rows(), [1])
        self.replay("--unchanged")
        self.assertEqual(self.rows(), [1, 2])

    def test_messages_that_go_around_a_step_are_committed_once(self):
        split = SPLIT | {"when": "items != null", "on_error": "pass"}
        target = table() | {"steps": [{"when": "n % 2 == 0", "limiter": {"messages_per_second": 1000}}]}
        self.define(source(split), target, {"n": 1}, {"items": [{"n": 2}, {"n": 3}]}, {"n": 4, "items": 0}, {"n": 5})
        for state in ("state", "lost"):
            self.load(state)
            self.assertEqual((self.rows(), self.letters(state)), ([1, 2, 3, 4, 5], []))

    def test_a_changed_condition_of_a_split_repeats_nothing(self):
        rows = [{"id": n, "n": n, "items": [{"n": 10 * n}, {"n": 10 * n + 1}]} for n in (1, 2)]
        for name, steps in (("entries", []), ("others", [BY_ID])):
            for condition in ("n == 1", "n == 2"):
                self.define(source(*steps, SPLIT | {"when": condition}), table(name), *rows)
                self.load()
                self.assertEqual(self.rows(name), [10, 11, 2])

    def test_replay_skips_a_partly_committed_position(self):
        self.define(source(SPLIT), table(), {"items": [{"n": 1}, {"n": -2}]})
        self.load()
        self.accept_all()
        self.assertIn("other parts of the message may be committed", self.replay(code=1))
        self.command("dlq", "edit", "1", "--payload", '{"items":[{"n":-2}]}', "--state-dir", "state")
        self.replay("--force")
        self.assertEqual(self.rows(), [1, -2])

    def test_replay_completes_a_partly_committed_id(self):
        self.define(source(BY_ID, SPLIT), table(), {"id": "a", "items": [{"n": 1}, {"n": -2}]})
        self.load()
        self.accept_all()
        self.replay()
        self.assertEqual(self.rows(), [1, -2])

    def test_a_table_of_dead_letters_takes_reused_and_missing_ids(self):
        target = table() | {"steps": [{"dlq": {"endpoint": table("others")}}]}
        self.define(source(BY_ID), target, {"id": "a", "n": 1}, {"id": "a", "n": 2}, {"n": 3}, dead_letters={"endpoint": table("others")})
        self.load()
        self.assertEqual((self.rows(), sorted(self.rows("others"))), ([1], [2, 3]))

    def test_a_file_of_dead_letters_gets_no_stamp(self):
        self.define(source(), table(), {"n": -1}, dead_letters={"endpoint": file("out", format="envelope_json")})
        self.load()
        (letter,) = map(json.loads, self.lines())
        self.assertNotIn("mqb.src.stamp", letter["metadata"])


class Replays(replay_cases.ReplayCases, routes.Case):
    def setUp(self):
        super().setUp()
        self.database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "ledger.db", isolation_level=None)))
        self.database.execute("CREATE TABLE entries (n INTEGER, bad INTEGER CHECK (bad = 0))")

    def ledger(self, strict, scope):
        query = "INSERT INTO entries VALUES (${payload:n}, " + ("${payload:bad})" if strict else "0)")
        return {"sqlx": table()["sqlx"] | {"insert_query": query, "exactly_once_scope": scope}}

    def written(self, _count):
        return [n for (n,) in self.database.execute("SELECT n FROM entries")]

    def test_a_replay_beyond_the_history_warns(self):
        self.given(*replay_cases.records(*(n if n % 2 else -n for n in range(1, 200))))
        self.configure(replay_cases.STRICT, batch_size=2, send_window=1)
        self.deliver(code=3)
        self.configure()
        self.assertIn("older than the output's history", self.replay())
        self.expect(list(range(1, 200)))


if __name__ == "__main__":
    bridge.main()
