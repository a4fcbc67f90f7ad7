"""The defaults of the object_store endpoint, on a local store."""

import json

import bridge
import resolving

PRINT = {"file": {"path": "-", "format": "lines"}}


class Objects(bridge.Case):
    def routes(self, source, target):
        document = {"routes": {"r": {"input": source, "output": target}}}
        return self.write("routes.json", json.dumps(document, indent=2))

    def drain(self, path):
        result = self.bridge("run", path, "--drain")
        self.assert_ended(result)
        return result

    def store(self, path="", **options):
        return {"object_store": {"url": f"file://{self.folder}/store/{path}"} | options}

    def put(self, key, text):
        (self.folder / "store" / key).parent.mkdir(parents=True, exist_ok=True)
        self.write(f"store/{key}", text)

    def test_each_default_suits_the_other_options(self):
        for side, endpoint, expected in (
            ("input", self.store("a.csv.gz"), {"format": "csv", "compression": "auto", "must_exist": True, "group": "r"}),
            ("input", self.store("*.log", group="g"), {"format": "lines", "must_exist": None, "partition_columns": None, "group": "g"}),
            ("input", self.store("*.jsonl"), {"skip_hidden": True}),
            ("input", self.store(format="envelope", resume=False), {"format": "envelope", "group": None}),
            ("output", self.store(key_prefix="day=1"), {"format": "jsonl", "escape_partitions": None, "position_index": None}),
            ("output", self.store(extension="csv.gz"), {"format": "csv", "compression": "gzip"}),
            ("output", self.store(name_by="source_position"), {"position_index": True}),
        ):
            with self.subTest(endpoint):
                path = self.routes(endpoint, PRINT) if side == "input" else self.routes({"file": {"path": "in.jsonl"}}, endpoint)
                options = resolving.resolved(self, path)["routes"]["r"][side]["options"]
                self.assertEqual({name: options.get(name) for name in expected}, expected)
                self.assertEqual(self.bridge("check", path).stderr, "")

    def test_an_unclear_input_is_refused(self):
        for source, advice in ((self.store("orders"), "set it to lines"), (self.store("*.csv", resume=False, group="g"), "remove one")):
            result = self.bridge("check", self.routes(source, PRINT))
            self.assertEqual(result.returncode, 2)
            self.assertIn(advice, result.stderr)

    def test_a_partitioned_archive_is_read_back_once(self):
        self.write("in.jsonl", '{"n":"5%25"}\n')
        archive = self.store(key_prefix="part=${payload:n}", compression="gzip")
        self.assertNotIn("warning", self.drain(self.routes({"file": {"path": "in.jsonl"}}, archive)).stderr)
        self.put("_temporary/a.jsonl", "{}\n")
        path = self.routes(self.store(format="jsonl"), PRINT)
        checked = self.bridge("check", "--connect", "--strict", path)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
        first = self.drain(path)
        second = self.drain(path)
        self.assertEqual((first.stdout, second.stdout), ('{"n":"5%25","part":"5%25"}\n', ""))
        self.assertIn("has no saved position", first.stderr)
        self.assertIn("resumes at the saved position", second.stderr)

    def test_nothing_is_read_if_the_position_has_no_store(self):
        self.put("a", "1\n")
        result = self.bridge("transfer", f"local-store://{self.folder}/store?format=lines&group=c", "-", "--drain")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("needs checkpoint_store", result.stderr)


if __name__ == "__main__":
    bridge.main()
