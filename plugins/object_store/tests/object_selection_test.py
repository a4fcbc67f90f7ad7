"""Which objects an object_store input reads, on MinIO and in a directory."""

import unittest

import bridge
import databases
from routes import LONG, Case, file, route

JOB = ("_SUCCESS", "_temporary/0/part-0.json", "day=1/part-2.json", "part-0.json", "part-0.json.bak", "part-1.json")


class Selection:
    def put_all(self, *keys):
        """The content of each object is its key."""
        for key in keys:
            self.put(key, key.encode())

    def test_one_object_or_a_pattern(self):
        self.put_all(*JOB)
        for name, keys in {
            "part-0.json": ["part-0.json"],
            "*.json": ["part-0.json", "part-1.json"],
            "part-[1-9].js?n": ["part-1.json"],
            "**/*.json": ["day=1/part-2.json", "part-0.json", "part-1.json"],
            "day=*/": ["day=1/part-2.json"],
            "_SUCCESS": ["_SUCCESS"],
        }.items():
            with self.subTest(name):
                self.assertEqual(self.received(self.source(name)), keys)
        self.assertIn("there are no objects", self.drain(self.source("part"), None).text)

    def test_hidden_objects_below_a_prefix_are_skipped(self):
        self.put_all(*JOB, "_mqbridge/parquet-schema.1", "t/_mqbridge/positions/part-0")
        self.assertEqual(self.received(self.source("")), list(JOB[2:]))
        self.assertEqual(self.received(self.source("", skip_hidden=False)), list(JOB))
        self.assertEqual(self.received(self.source("**", skip_hidden=False)), list(JOB))

    def test_a_prefix_that_looks_like_a_name_or_a_pattern_stays_a_prefix(self):
        self.put_all("table.json/a", "run[1]/a", "run1")
        for name in ("table.json", "run[1]"):
            self.assertEqual(self.received(self.source(name)), [name + "/a"])

    def test_other_objects_under_mqbridge_and_keys_with_wildcards_are_data(self):
        self.put_all("[a]*", "_mqbridge/mine")
        self.assertEqual(self.received(self.source("", skip_hidden=False)), ["[a]*", "_mqbridge/mine"])

    def test_an_empty_prefix_that_matches_as_a_pattern_is_read_once_it_has_objects(self):
        self.put_all("run1")
        self.assertEqual(self.received(self.source("run[1]", prefix_only=True)), [])
        running = self.host(r=route(self.source("run[1]", poll_interval="20ms"), file("out")))
        self.assertTrue(running.wait_for("set prefix_only: true"))
        self.put_all("run[1]/a")
        self.until(lambda: self.lines() == ["run1", "run[1]/a"])

    def test_must_exist_fails_a_drain_of_a_mistyped_name(self):
        self.put("empty.csv", b"")
        self.assertIn("no object at or below", self.drain(self.source("typo.csv"), None, 1).text)
        self.assertEqual(self.received(self.source("empty.csv")), [])
        self.assertEqual(self.received(self.source("typo.csv", must_exist=False)), [])

    def test_a_running_input_finds_what_appears_later_and_resumes(self):
        keys = {"one": "one", "below": "below/a", "*.txt": "b.txt"}
        sources = {
            name: self.source(name, group="c", checkpoint_store=f"saved{len(key)}", poll_interval="20ms")
            for name, key in keys.items()
        }
        for name, key in keys.items():
            running = self.until_state(self.host(r=route(sources[name], file("out"))))
            self.put_all(key)
            self.until(lambda key=key: key in self.lines())
            self.stop(running)
        self.put_all("a.txt")
        self.assertEqual([self.received(source) for source in sources.values()], [[], [], ["a.txt"]])

    def test_a_pattern_cannot_match_the_checkpoint(self):
        inside = self.source("saved/at.json")["object_store"]["url"]
        self.assertIn("must be outside url", self.check(self.source("**/*.json", group="c", checkpoint_store=inside), None).stderr)


@unittest.skipUnless(LONG, "runs in ./dev ci long")
class S3(Selection, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Minio())

    def put(self, key, content):
        self.server.put(f"{self.name}/{key}", content)

    def source(self, name, **more):
        return self.server.output(f"{self.name}/{name}", **{"format": "lines"} | more)


class Directory(Selection, Case):
    def put(self, key, content):
        path = self.folder / "store" / key
        path.parent.mkdir(parents=True, exist_ok=True)
        (self.folder / "staged").write_bytes(content)
        (self.folder / "staged").rename(path)

    def source(self, name, **more):
        return {"object_store": {"url": f"file://{self.folder}/store/{name}", "format": "lines"} | more}


if __name__ == "__main__":
    bridge.main()
