"""A lookup finds rows in a table file, which is replaced as a whole when it changes."""

import gzip
import json
import os

import bridge
import routes
from other_user import OtherUser
from routes import file, route

BY_ID = {"id": "${payload:c}"}


def lookup(path="t.csv", find=BY_ID, **options):
    return {"lookup": {"from": {"file_table": {"path": path, "find": find} | options}, "into": "row"}}


class Case(routes.Case):
    def rows(self, name="out"):
        return [json.loads(line)["row"] for line in self.lines(name)]


class Finding(Case):
    def find(self, values, step):
        self.write("out", "")
        self.running = self.send([json.dumps({"c": value}) for value in values], file("out"), steps=[step])
        return self.rows()

    def test_the_first_message_finds_the_last_row(self):
        self.write("t.csv", "id,name\n" + "".join(f"{n},n{n}\n" for n in range(20_000)))
        self.assertEqual(self.find([19_999, 20_000], lookup()), [{"id": "19999", "name": "n19999"}, None])

    def test_keys_are_compared_as_text(self):
        self.write("t.jsonl", '{"id":"007","v":1}\n{"id":7,"v":2}\n{"id":"a\\"\\u00e9","v":3}\n{"id":"","v":4}\n')
        found = self.find(["007", 7, "7", 'a"é', "", "07", 7.5], lookup("t.jsonl"))
        self.assertEqual([row and row["v"] for row in found], [1, 2, 2, 3, 4, None, None])

    def test_a_key_can_have_several_columns_and_constants(self):
        self.write("t.json", '[{"a":"x","k":{"b":"yz"}}, {"a":"xy","k":{"b":"z"}}]')
        found = self.find(["z", "yz"], lookup("t.json", {"a": "xy", "k.b": "${payload:c}"}))
        self.assertEqual(found, [{"a": "xy", "k": {"b": "z"}}, None])

    def test_a_file_is_read_as_on_an_input(self):
        text = "Prices\r\n\r\nid;name;price\r\n1;Zoë;1,50\r\n"
        for name, content, options in (
            ("t.csv", text.encode("utf-16"), {}),
            ("t.csv.gz", gzip.compress(text.encode("utf-8-sig")), {}),
            ("t.dat", text.encode("cp1252"), {"format": "csv", "encoding": "windows-1252"}),
        ):
            with self.subTest(name):
                (self.folder / name).write_bytes(content)
                step = lookup(name, csv={"types": {"price": "number"}, "decimal_mark": ","}, **options)
                self.assertEqual(self.find([1], step), [{"id": "1", "name": "Zoë", "price": 1.5}])

    def test_a_message_without_a_key_fails_alone(self):
        self.write("t.csv", "id\n1\n")
        self.assertEqual(self.find([None, 1], lookup()), [{"id": "1"}])
        self.assertEqual(self.running.ledgers()["r"]["dead_lettered"], 1)
        self.assertIn("find.id", self.running.text)

    def test_an_invalid_table_stops_the_route_before_its_first_message(self):
        os.mkfifo(self.folder / "pipe.csv")
        for name, content, options, text in (
            ("none.csv", None, {}, "'none.csv': No such file or directory"),
            ("pipe.csv", None, {}, "'pipe.csv' is not a regular file"),
            ("t.csv", "", {}, "the file is empty"),
            ("t.csv", "id\n1\n2\n1\n", {}, "line 4 has the same key as line 2"),
            ("t.csv", "ID,name\n1,a\n", {}, 'line 2 has no value for "id" of `find`; its columns are: ID, name'),
            ("t.csv", "id,name\n1,a\n2,b,c\n", {}, "line 3"),
            ("t.csv", "id\n" + "".join(f"{n}\n" for n in range(99)), {"max_table_bytes": 500}, "raise `max_table_bytes`"),
            ("t.jsonl", '{"id":1}\n{"id":', {}, "line 2"),
            ("t.jsonl", '{"id":1}\n[2]\n', {}, "line 2 is not a JSON object"),
            ("t.jsonl", '{"id":[1]}\n', {}, "is an object or an array"),
        ):
            with self.subTest(text):
                if content is not None:
                    self.write(name, content)
                running = self.send(['{"c":1}'], file("out"), steps=[lookup(name, **options)], code=1)
                self.assertIn(text, running.text)
                self.assertEqual(self.lines(), [])

    def test_check_names_the_fix(self):
        for step, text in (
            ({"lookup": {"from": {"file": {"path": "t.csv"}}, "into": "row"}}, "use file_table: {path: FILE"),
            (lookup(find={"id": "c"}), "no value depends on the message"),
            (lookup("t.xlsx"), "set it to csv, tsv, jsonl or json_array"),
            (lookup("*.csv"), "must name one file"),
            ({"lookup": lookup()["lookup"] | {"cache_ttl": "1m"}}, "remove cache_ttl"),
        ):
            with self.subTest(text):
                done = self.check(file("in") | {"steps": [step]}, file("out"), "--strict")
                self.assertEqual((done.returncode, done.stderr.count(text)), (2, 1), done.stderr)


class Serving(Case):
    def serve(self):
        self.running = self.host(r=route(self.append([]), file("out"), steps=[lookup()]))
        self.assertTrue(self.running.wait_for("loaded 2 rows"))

    def values(self, *keys):
        before = len(self.lines())
        self.append(json.dumps({"c": key}) for key in keys)
        self.until(lambda: len(self.lines()) == before + len(keys))
        return [row and row["v"] for row in self.rows()[before:]]


class OfAnotherUser(Serving, OtherUser):
    def test_a_file_that_is_being_overwritten_leaves_the_old_rows(self):
        table = self.write("t.csv", "id,v\n1,old\n2,old\n")
        self.serve()
        with table.open("w") as writer:
            print("id,v\n1,new", file=writer, flush=True)
            self.assertTrue(self.running.wait_for("a process has it open for writing|loaded 1 rows"))
            self.assertEqual(self.values(1, 2), ["old", "old"])
            print("2,new", file=writer)
        self.until(lambda: self.values(1, 2) == ["new", "new"])
        self.stop(self.running)


class Replacing(Serving):
    def test_a_renamed_file_and_a_swapped_link_replace_all_rows(self):
        for version in "ab":
            (self.folder / version).mkdir()
            self.write(f"{version}/t.csv", f"id,v\n1,{version}\n{version},only\n")
        (self.folder / "..data").symlink_to("a")
        (self.folder / "t.csv").symlink_to("..data/t.csv")
        self.serve()
        self.assertEqual(self.values(1, "a", "b"), ["a", "only", None])
        (self.folder / "..next").symlink_to("b")
        (self.folder / "..next").rename(self.folder / "..data")
        self.until(lambda: self.values(1) == ["b"])
        self.assertEqual(self.values(1, "a", "b"), ["b", None, "only"])
        self.write("new", "id,v\n").rename(self.folder / "t.csv")
        self.until(lambda: self.values(1) == [None])
        self.stop(self.running)

    def test_an_invalid_deleted_or_unfinished_file_leaves_the_old_rows(self):
        table = self.write("t.csv", "id,v\n1,old\n2,old\n")
        self.serve()
        self.write("new", "id,v\n1,new\n1,new\n").rename(table)
        self.assertTrue(self.running.wait_for("line 3 has the same key as line 2.*the previous version stays in use"))
        self.assertEqual(self.values(1, 2), ["old", "old"])
        table.unlink()
        self.assertTrue(self.running.wait_for("No such file or directory; the previous version stays in use"))
        self.assertEqual(self.values(1, 2), ["old", "old"])
        with table.open("w") as writer:
            print("id,v\n1,new", file=writer, flush=True)
            self.assertTrue(self.running.wait_for("a process has it open for writing"))
            self.assertEqual(self.values(1, 2), ["old", "old"])
            print("2,new", file=writer)
        self.until(lambda: self.values(1) == ["new"])
        self.assertEqual(self.values(1, 2), ["new", "new"])
        self.stop(self.running)
        self.assertEqual(self.running.text.count("has the same key"), 1)

    def test_routes_and_workers_share_one_copy(self):
        self.write("t.csv", "tenant,id,v\n" + "".join(f"t{n},1,{n}\n" for n in range(5)))
        tenants = {
            f"t{n}": route(
                self.append([], f"in{n}"), file(f"out{n}") | {"steps": [lookup(find=BY_ID | {"tenant": f"t{n}"})]}, concurrency=2
            )
            for n in range(5)
        }
        running = self.host(**tenants)
        for n in range(5):
            self.append(['{"c":1}'], f"in{n}")
        self.until(lambda: all(self.lines(f"out{n}") for n in range(5)))
        self.stop(running)
        self.assertEqual([self.rows(f"out{n}")[0]["v"] for n in range(5)], routes.numbers(5))
        self.assertEqual(running.text.count("loaded 5 rows"), 1, running.text)


if __name__ == "__main__":
    bridge.main()
