"""Upgrades the golden files, and the examples and stored routes of earlier releases."""

import os
import pathlib
import re
import shutil
import subprocess
from unittest import mock

import bridge
import editions
from config_golden_test import GOLDEN, files_of

OLD_DATA = pathlib.Path(__file__).parents[1] / "old-data"


class Corpus(bridge.Case):
    def extract(self, archive):
        subprocess.run(["tar", "--extract", "--no-same-owner", "--file", OLD_DATA / archive], cwd=self.folder, check=True)
        variables = {"FIXTURES": str(self.folder), "SCRATCH": str(self.folder), "PORT": "9", "STORE": "mongodb://127.0.0.1:9/db"}
        self.enterContext(mock.patch.dict(os.environ, variables))

    def assert_upgrades(self, path):
        comments = re.findall(r"(?:^|\s)(# .*)", path.read_text())
        text = editions.upgrade(self, path)
        self.assertRegex(text, r'edition"?: 2')
        for comment in comments:
            self.assertIn(comment, text)

    def test_golden_files_resolve_as_before(self):
        shutil.copytree(GOLDEN, self.folder, dirs_exist_ok=True)
        for name in files_of("first"):
            with self.subTest(name):
                self.assert_upgrades(self.folder / name)

    def test_released_examples_resolve_as_before_and_pass_their_tests(self):
        self.extract("02685801-examples.tar.gz")  # git archive 02685801 -- 'examples/*.yaml'
        paths = [path for path in self.folder.rglob("*.yaml") if not re.search(r"\.test\.yaml$|-plugin/", str(path))]
        self.assertGreater(len(paths), 40)
        for path in paths:
            with self.subTest(str(path.relative_to(self.folder))):
                self.assert_upgrades(path)
        done = self.bridge("test", *self.folder.glob("examples/gallery/*/routes.yaml"))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_routes_of_the_first_release_continue_from_their_state(self):
        self.extract("a78fc15.tar.gz")
        row = '{"id": 4, "shop": "a", "amount": 5}\n'
        with open(self.folder / "rows", "a") as rows:
            rows.write(row)
        paths = [path for path in sorted(self.folder.glob("*.json")) if path.name != "letters.json" and '"input"' in path.read_text()]
        self.assertGreater(len(paths), 22)
        for path in paths:
            with self.subTest(path.name):
                self.assert_upgrades(path)
                if path.name.startswith("resume-"):
                    output = self.write("out", "")
                    done = self.bridge("run", "--drain", "--strict", path)
                    self.assertEqual((done.returncode, output.read_text()), (0, row), done.stderr)

    def test_a_capture_stays_unordered(self):
        path = self.write("r.yaml", "r:\n  input: {postgres_cdc: {url: 'postgres://127.0.0.1:9/db', publication: p}}\n  output: null\n")
        self.assertIn("\n    ordered: false  # without this, ", editions.upgrade(self, path))

    def test_resolved_options_show_no_secret(self):
        self.write("token", "t0k")
        self.write(
            "r.yaml",
            """
            input: {kafka: {url: "127.0.0.1:9", topic: a, username: u, password: pw1, consumer_options: {ssl.key.password: pw2}}}
            output: {http: {url: "http://u:pw3@127.0.0.1:9/?api_key=pw4", custom_headers: {X-Auth: "a ${file:token}", Cookie: pw5}}}
            """,
        )
        self.assertNotRegex(str(editions.resolved(self, "r.yaml")), r"pw\d|t0k")
        self.assertNotIn("t0k", editions.upgrade(self, "r.yaml"))


if __name__ == "__main__":
    bridge.main()
