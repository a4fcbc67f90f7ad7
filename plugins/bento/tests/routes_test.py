"""The plugin in the host: what `check` says, the README's routes, Bloblang and a SQL driver. No cloud component is started."""

import contextlib
import json
import pathlib
import re
import sqlite3

import bridge
import promise
import systems  # noqa: F401 (it checks the environment)

HOST_KEY = {"credentials": {"host_public_key": "ssh-ed25519 AAAA"}}
SFTP = {"address": "127.0.0.1:22", "path": "${! content() }"} | HOST_KEY
GENERATE = {"generate": {"mapping": "root.n = counter()", "interval": "", "count": 3}}


class Routes(bridge.Case):
    def attempt(self, route, *command):
        result = self.bridge(*command, self.write("routes.json", promise.route_file({"r": route})))
        return result.returncode, result.stdout + result.stderr

    def check(self, side, options):
        return self.attempt(promise.unlimited_route(side, {"bento": options}), "check")

    def test_only_tested_or_declared_components_are_at_least_once(self):
        for side, options, is_lossless in (
            ("input", GENERATE, False),
            ("input", GENERATE | {"at_least_once": True}, True),
            ("input", {"pulsar": {"topics": ["t"]}}, True),
            ("input", {"pulsar": {"topics_pattern": "t.*"}}, False),
            ("output", {"sftp": SFTP}, True),
            ("output", {"sftp": SFTP | {"codec": "lines"}}, False),
            ("output", {"sftp": SFTP | {"overwrite": True}}, False),
            ("output", {"sftp": SFTP, "at_least_once": False}, False),
        ):
            self.assertEqual(promise.promise_of(self, promise.unlimited_route(side, {"bento": options})).is_lossless, is_lossless, options)
        self.assertIn("declared by the route", self.check("input", GENERATE | {"at_least_once": True})[1])

    def test_check_finds_a_mistyped_option_and_a_path_that_overwrites(self):
        for options, text in (
            ({"adress": "a"}, "address"),
            (SFTP | {"path": "a"}, "overwrite"),
            (SFTP | {"path": "${! counter() }"}, "overwrite"),
        ):
            code, report = self.check("output", {"sftp": options})
            self.assertNotEqual(code, 0)
            self.assertIn(text, report)

    def test_check_names_what_sftp_relies_on(self):
        _, report = self.check("input", {"sftp": {"paths": ["*"], "delete_on_finish": True} | HOST_KEY})
        self.assertIn("upload under another name", report)

    def test_sftp_needs_the_key_of_its_server(self):
        code, report = self.check("input", {"sftp": {"paths": ["*"]}})
        self.assertEqual((code, "any host key" in report), (2, True), report)

    def test_an_unescaped_interpolation_is_told_its_escape(self):
        routes = {"r": promise.unlimited_route("output", {"bento": {"sftp": SFTP}})}
        self.assertIn('write "$${!"', self.bridge("check", self.write("routes.json", json.dumps({"routes": routes}))).stderr)

    def test_the_routes_of_the_readme_pass_check(self):
        for block in re.findall(r"(?s)```yaml\n(.*?)```", (pathlib.Path(__file__).parents[1] / "README.md").read_text()):
            result = self.bridge("check", self.write("route.yaml", block))
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_a_failed_mapping_is_a_dead_letter(self):
        steps = [{"bento": {"mapping": 'root = if this.n == 2 { throw("two") } else { this.n }'}}]
        _, report = self.attempt(
            {"input": {"bento": GENERATE}, "steps": steps, "output": {"file": {"path": "out", "format": "lines"}}}, "run", "--drain"
        )
        self.assertEqual((self.folder / "out").read_text(), "1\n3\n", report)
        self.assertEqual(len(json.loads(self.bridge("dlq", "list", "--json").stdout)), 1)

    def test_the_full_build_has_the_cloud_components_and_copies_a_table(self):
        names = json.loads((bridge.PLUGINS / "bento.plugin.json").read_text())["schema"]["properties"].keys()
        self.assertLessEqual({"gcp_pubsub", "aws_kinesis", "gcp_bigquery", "sql_select", "sql_insert"}, names)
        database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "db")))
        database.executescript("PRAGMA journal_mode = WAL; CREATE TABLE a (n); CREATE TABLE b (n); INSERT INTO a VALUES ('x'), ('y')")
        table = {"driver": "sqlite", "dsn": f"file:{self.folder}/db", "columns": ["n"]}
        source = {"sql_select": table | {"table": "a"}}
        sink = {"sql_insert": table | {"table": "b", "args_mapping": "root = [this.n]"}}
        _, report = self.attempt({"input": {"bento": source}, "output": {"bento": sink}}, "run", "--drain")
        self.assertCountEqual(database.execute("SELECT n FROM b"), [("x",), ("y",)], report)


if __name__ == "__main__":
    bridge.main()
