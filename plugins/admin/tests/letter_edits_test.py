"""Editing, searching and deleting dead letters, on the command line and over HTTP."""

import base64
import contextlib
import json
import os
import pty
import sqlite3
import subprocess

import bridge
import operations
from operations import AUTHORIZED, TOKEN, copying
from routes import file, route


class Case(operations.Case):
    def dlq(self, *arguments, code=0):
        done = self.bridge("dlq", *arguments)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def payload(self, *options):
        return base64.b64decode(json.loads(self.dlq("show", 1, "--json", *options))["payload_base64"])

    def rows(self, query):
        with contextlib.closing(sqlite3.connect(self.folder / "state" / "letters.db")) as database:
            return database.execute(query).fetchall()

    def refuse(self, *payloads):
        self.append(payloads)
        self.serve({"r": copying(max_message_bytes=5)})
        self.wait_for_route(dead_lettered=len(payloads))


class CommandLine(Case):
    def test_edits_keep_the_original_and_can_be_undone(self):
        self.refuse("too long", "another one")
        before = self.rows("SELECT * FROM letters, totals")
        (self.folder / "binary").write_bytes(b"\xff\x00\n")
        edits = ((("--payload-file", "binary"), b"\xff\x00\n"), (("--payload", ""), b""), (("--payload", "[1,2]"), b"[1,2]"))
        for options, expected in edits:
            self.dlq("edit", 1, *options)
            self.assertEqual((self.payload(), self.payload("--original")), (expected, b"too long"))
        self.assertIn("edited_at", self.dlq("show", 1))
        self.dlq("edit", 1, "--restore")
        self.assertEqual(self.rows("SELECT * FROM letters, totals"), before)
        self.dlq("edit", 1, "--payload", "short")
        self.dlq("replay", 1)
        self.assertEqual((self.lines(), self.rows("SELECT * FROM originals")), (["short"], []))
        self.assertEqual(self.rows("SELECT taken FROM totals"), self.rows("SELECT taken FROM letters"))
        self.assertEqual(self.rows("PRAGMA user_version"), [(1,)])

    def test_the_editor_and_bad_input(self):
        self.refuse("too long")
        self.assertIn("no dead letter 9", self.dlq("edit", 9, "--payload", "x", code=1))
        self.assertIn("needs a terminal", self.dlq("edit", 1, code=2))
        for path, problem in (("absent", "No such file"), (".", "Is a directory"), ("-", "is empty")):
            self.assertIn(problem, self.dlq("edit", 1, "--payload-file", path, code=2))
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        overtaken = f"'{bridge.BINARY}' dlq edit 1 --payload other; sed -i s/too/mine/"
        for editor, code, expected in (("false", 2, b"too long"), (r"sed -i 's/ long/\n/'", 0, b"too"), (overtaken, 1, b"other")):
            environment = bridge.environment() | {"VISUAL": editor}
            command = [bridge.BINARY, "dlq", "edit", "1"]
            done = subprocess.run(command, cwd=self.folder, env=environment, stdin=theirs, timeout=bridge.PATIENCE, check=False)
            self.assertEqual((done.returncode, self.payload()), (code, expected))
        self.assertEqual(list(self.folder.glob("state/edit-*")), [])

    def test_a_failed_replay_keeps_the_edit_and_the_original(self):
        self.refuse("too long", "another one")
        self.dlq("edit", 1, "--payload", "still too long")
        for options in ((), ("--unchanged",), ("--force",)):
            self.dlq("replay", 1, *options, code=1)
            self.assertEqual((self.payload(), self.payload("--original")), (b"still too long", b"too long"))
        self.assertEqual(["(edited)" in line for line in self.dlq("list").splitlines()[1:]], [True, False])

    def test_an_edit_does_not_advise_a_replay_that_would_skip_the_letter(self):
        self.refuse("too long")
        with contextlib.closing(sqlite3.connect(self.folder / "state" / "letters.db")) as database, database:
            database.execute("UPDATE letters SET source = json_set(source, '$.needs_handler', json('true'))")
        self.assertIn("from the application", self.dlq("edit", 1, "--payload", "x"))

    def test_the_list_searches_payloads_and_limits_the_matches(self):
        self.refuse(*(f"order {n} {'usual' if n % 400 else 'rare'}" for n in range(1, 1202)))
        for options, expected in (((), [400, 800, 1200]), (("--limit", 2), [400, 800]), (("--route", "other"), [])):
            self.assertEqual([letter["id"] for letter in json.loads(self.dlq("list", "--search", "RARE", "--json", *options))], expected)
        self.assertEqual(self.dlq("list", "--search", "absent"), "no dead letters\n")

    def test_an_unparsable_record_is_replayed_once_it_is_edited(self):
        self.write("in.csv", 'a,b\n1,"2\n')
        self.configure({"r": route(file("in.csv", format="csv"), file("out"))})
        self.bridge("run", "routes.json", "--drain")
        self.assertIn("could not parse", self.dlq("replay", 1, "routes.json", code=1))
        self.assertIn("JSON object for a CSV row", self.dlq("edit", 1, "--payload", '{"a":1}'))
        self.dlq("replay", 1, "routes.json")
        self.assertEqual(self.lines(), ['{"a":1}'])


class Http(Case):
    def post(self, path, body=None, headers=AUTHORIZED):
        return operations.fetch(self.port, f"/api/{path}", headers, "POST", body).status

    def read(self, path):
        return json.loads(self.get(f"/api/{path}", AUTHORIZED).text)

    def test_refused_requests_change_nothing(self):
        self.refuse("too long")
        for path in ("edit?id=1", "restore?id=1", "delete?route=r&id=1"):
            self.assertEqual(self.post(path, "x", {}), 401)
            self.assertEqual(self.get(f"/api/{path}", AUTHORIZED).status, 405)
            for header in ({"Origin": "http://other.example"}, {"Sec-Fetch-Site": "cross-site"}, {"Host": "other.example"}):
                self.assertEqual(self.post(path, "x", AUTHORIZED | header), 403)
        self.assertEqual(self.get("/api/groups?route=r").status, 401)
        for path in ("edit", "edit?id=1&id=2", "delete?route=r", "delete?route=r&id=", "delete?all=true&search=x", "replay?group=x"):
            self.assertEqual(self.post(path, "x"), 400, path)
        self.assertEqual([self.post(path, "x") for path in ("edit?id=9", "restore?id=9", "delete?all=true")], [409] * 3)
        self.assertEqual([self.post("edit?id=1", body) for body in (b"", b"\xff", b"x" * 65537)], [400, 400, 413])
        self.post("delete?route=r&id=0")
        self.post("delete?route=other&all=true")
        self.assertEqual(self.payload(), b"too long")

    def test_a_mistaken_parameter_does_not_select_all_dead_letters(self):
        self.refuse("too long")
        for query in ("ids=4", "ID=4", "id%5B%5D=4", "limit=1", "error=x", "after=1", "at=output"):
            for action in ("replay?route=r", "delete?route=r&all=true"):
                self.assertEqual(self.post(f"{action}&{query}"), 400, query)
        self.assertEqual(self.rows("SELECT attempts FROM letters"), [(1,)])
        self.assertEqual(self.get("/api/letters?route=r&search=%ff", AUTHORIZED).status, 400)
        self.assertEqual(self.read("letters?route=r&serach=x")["ignored_parameters"], ["serach"])
        self.assertEqual(self.post("replay?route=r&_=1700000000"), 200)

    def test_a_replay_that_is_not_awaited_keeps_its_result(self):
        self.refuse("too long")
        started = operations.fetch(self.port, "/api/replay?route=r&wait=false", AUTHORIZED, "POST")
        path = f"progress?replay={json.loads(started.text)['replay']}"
        self.until(lambda: self.read(path)["ended"])
        self.assertEqual([self.read(path)[key] for key in ("received", "delivered", "rejected")], [1, 0, 1])
        self.assertEqual(self.get(f"/api/{path}").status, 401)
        for query, status in (("", 400), ("replay=x", 400), ("replay=1", 409)):
            self.assertEqual(self.get(f"/api/progress?{query}", AUTHORIZED).status, status)
        self.assertEqual(self.post("replay?route=other&wait=false"), 409)

    def test_a_short_preview_masks_secrets(self):
        self.refuse(f"with {TOKEN}")
        [letter] = self.read("letters?route=r&previews=true")["letters"]
        self.assertEqual(letter["preview"]["payload"], "with ***")

    def test_masked_and_truncated_previews_are_not_editable(self):
        self.refuse(f"with {TOKEN}")
        self.assertFalse(self.read("letter?id=1")["editable"])
        self.assertEqual(self.read(f"letters?route=r&search={TOKEN[:9]}")["letters"], [])
        for size, is_editable in ((32768, True), (65536, False)):
            self.assertEqual(self.post("edit?id=1", b"x" * size), 200)
            letter = self.read("letter?id=1")
            self.assertEqual((letter["size"], letter["editable"], letter["original"]["payload"]), (size, is_editable, "with ***"))
        self.assertEqual(self.post("restore?id=1"), 200)
        self.assertEqual(self.payload(), f"with {TOKEN}".encode())

    def test_errors_that_quote_different_values_form_one_group(self):
        forms = (
            'invalid input syntax for type numeric: "{}" (SQLSTATE 22P02)',
            'is not UTF-8: "{}"',
            'null value in column "customer" (SQLSTATE 23502): Failing row contains (1, null, {}).',
            'null value in column "total" (SQLSTATE 23502): Failing row contains (1, {}, null).',
        )
        refusals = [{"answer": "refused", "text": form.format(value)} for form in forms for value in ("abc", "xyz")]
        self.append(["x"] * 8)
        self.serve({"r": route(copying()["input"], self.scripted(*refusals), batch_size=1)})
        self.wait_for_route(dead_lettered=8)
        self.until(lambda: list(self.read("groups?route=r")["groups"].values()) == [2, 2, 2, 2])
        self.assertIn("UTF-8", str(self.read("groups?route=r")["groups"]))
        [latest] = self.read("groups?route=r&error=UTF-8")["latest"].values()
        self.assertIn('is not UTF-8: "xyz"', latest["error"])
        self.assertEqual(self.read(f"letter?id={latest['id']}")["record"]["error"], latest["error"])

    def test_searches_and_groups_span_pages(self):
        self.refuse(*(f"order {n} {'odd' if n % 2 else 'even'}" for n in range(1, 301)))
        ids, page = [], {"more": True, "next": 0}
        while page["more"]:
            page = self.read(f"letters?route=r&search=EVEN&after={page['next']}")
            ids += [letter["id"] for letter in page["letters"]]
        self.assertEqual(ids, list(range(2, 301, 2)))
        self.until(lambda: list(self.read("groups?route=r")["groups"].values()) == [300])
        self.assertEqual(self.post("delete?route=r&all=true"), 200)
        self.assertEqual(self.read("letters?route=r")["letters"], [])


if __name__ == "__main__":
    bridge.main()
