"""`upgrade` and `explain --resolved`: layouts, YAML styles, overrides and the replacement of files."""

import difflib
import json
import os
import re
import textwrap
from unittest import mock

import bridge
import editions

# These two need no change.
SOURCE = "file: {path: in, format: raw, mode: subscribe}"
SINK = "file: {path: out, format: raw}"
ROUTE = "r:\n  input: {SOURCE}\n  output: {SINK}\n"


def expanded(text):
    return textwrap.dedent(text).lstrip("\n").replace("SOURCE", SOURCE).replace("SINK", SINK)


class Case(bridge.Case):
    maxDiff = None

    def route_file(self, text, name="r.yaml"):
        return self.write(name, expanded(text))

    def upgraded(self, text, name="r.yaml"):
        """The plugins word the effects of pins, so these are cut off."""
        return re.sub(r"without this, .+", "…", editions.upgrade(self, self.route_file(text, name)))

    def assert_becomes(self, before, after):
        self.assertEqual(self.upgraded(before), expanded(after))

    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def assert_refused(self, text, code, pattern):
        path = self.route_file(text)
        done = self.bridge("upgrade", "--write", path.name)
        self.assertEqual((done.returncode, path.read_text()), (code, expanded(text)), done.stderr)
        self.assertRegex(done.stderr, rf"\A.*{pattern}.*\n\Z")


class Text(Case):
    def test_block_style_keeps_its_comments_and_a_route_may_be_called_edition(self):
        self.assert_becomes(
            """
            # Header

            log_level: warn  # quiet
            ui_addr: x  # gone

            # The route
            edition:
              required_delivery: at_most_once  # enough
              reconnect_interval_ms: 90000
              input:
                SOURCE
                middlewares:
                # second
                - filter: |
                    a > 1

                - delay: {delay_ms: 5}  # first
              output:
                file:
                  path: out.jsonl
                  # format: raw
            shutdown_timeout_ms: 2000
            logger: json
            """,
            """
            # Header

            edition: 2
            log:
              level: warn  # quiet
              format: json

            # gone
            routes:
              # The route
              edition:
                require: [at_most_once]  # enough
                reconnect_interval: 90s
                input:
                  SOURCE
                  steps:
                  - delay: {delay: 5ms}  # first

                  # second
                  - filter: |
                      a > 1
                output:
                  file:
                    path: out.jsonl
                    format: envelope  # …
                    # format: raw
            shutdown_timeout: 2s
            """,
        )

    def test_flow_style_in_a_wrapper_gets_its_notes_above_the_line(self):
        self.assert_becomes(
            """
            config:
              routes:
                r:
                  input: { SOURCE, middlewares: [filter: a, metrics: {}, filter: b] }
                  output: { file: { path: out.jsonl } }
                s:
                  input: {SOURCE}
            """,
            """
            edition: 2
            routes:
              r:
                input: { SOURCE, steps: [filter: b, filter: a] }
                # format: …
                output: { file: { path: out.jsonl, format: envelope } }
              s:
                input: {SOURCE}
                output: {"null": {}}  # …
            """,
        )

    def test_json_keeps_its_indentation(self):
        source = {"file": {"path": "in", "format": "raw", "mode": "subscribe"}}
        before = {"r": {"input": source, "output": {"file": {"path": "out"}}, "startup_timeout_ms": 1000}}
        route = {"input": source, "output": {"file": {"path": "out", "format": "envelope"}}, "startup_timeout": "1s"}
        for indent in (None, 4, "\t"):
            text = self.upgraded(json.dumps(before, indent=indent), "r.json")
            self.assertEqual(text, json.dumps({"edition": 2, "routes": {"r": route}}, indent=indent) + "\n")

    def test_aliases_stay_where_their_uses_agree(self):
        text = self.upgraded("""
            a: &route
              startup_timeout_ms: &time 1000
              batch_size: *time
              input: &input
                file: &file {path: in.jsonl}
                middlewares: [&step {filter: a}, filter: b, *step]
              output:
                file:
                  <<: *file
                  path: a.jsonl
            b: {<<: *route, output: null}
            c: {input: *input, output: null}
            """)
        for part in ("&time 1s", "batch_size: 1000", "<<: *file", "b: {<<: *route, output: null}", "c: {input: *input, output: null}"):
            self.assertIn(part, text)

    def test_other_forms_resolve_as_before(self):
        for text in (
            "edition: 1\ninput: {SOURCE}\noutput:\nshutdown_timeout_ms: 0\nrequire: [at_most_once]\nrequired_delivery: at_most_once\n",
            "input: {custom: {name: file, config: {path: in.csv, format: csv}}, middlewares: {1: {filter: a}, 0: {filter: b}}}\n",
            "input: {SOURCE}\noutput:\n  SINK\n  middlewares:\n    - retry:\n    - custom: {name: retry}\n",
            "input: {static: a}\noutput:\n  static: >-\n    two\n    lines\n",
            "input: {SOURCE, middlewares: []}\noutput: {fanout: [{SINK, middlewares: [metrics: ]}]}\n",
            "input: {SOURCE, middlewares: [filter: a]}\nsteps: [filter: b]\nisolate: true\nisolation: {hang_timeout_ms: 1500}\n",
            "endpoints:\n  none:\nr: {input: {SOURCE}, output: {ref: none}}\n",
            "log: {level: error}\nlog_level: debug  # wins\nlogger: json\n" + ROUTE,
            "history: &old {path: in}\nr: {input: {file: {<<: [*old, {format: json}]}}}\n",
            "%YAML 1.2\n--- # start\n" + ROUTE + "...\n",
            "--- {r: {input: {file: {path: in}}, # why\n  output: null}}\n",
            "config: {r: {input: {SOURCE}}, state_dir: s}\n",
            "input:\n  static: |\n    no final line break",
            "input:\n  static: |+\n    kept\n\n\ndescription: 'it''s\n  # text'\n",
        ):
            with self.subTest(text):
                self.upgraded(text)


class Environment(Case):
    def test_variables_stay_and_other_values_of_them_resolve_as_before(self):
        path = self.route_file('input: {SOURCE}\noutput: {file: {path: "${OUT}", format: raw}}\nstartup_timeout_ms: "${WAIT:-5}"\n')
        self.write("other.env", "OUT=other.gz\nWAIT=7\n")
        before = editions.resolved(self, path, "--env-file", "other.env")
        with mock.patch.dict(os.environ, OUT="private"):
            text = editions.upgrade(self, path)
        self.assertIn('startup_timeout: "${WAIT:-5}ms"', text)
        self.assertNotIn("private", text)
        self.assertEqual(editions.resolved(self, path, "--env-file", "other.env"), before)

    def test_overrides_that_must_change_are_named_and_not_written(self):
        path = self.route_file("r:\n  input: {SOURCE, middlewares: [delay: {delay_ms: 5}, filter: a]}\n  output: {file: {path: out}}\n")
        before = editions.resolved(self, path)
        overrides = {
            "MQB__LOG_LEVEL": "debug",
            "MQB__ROUTES__R__STARTUP_TIMEOUT_MS": "70",
            "MQB__R__BATCH_SIZE": "3",
            "MQB__R__INPUT__MIDDLEWARES__0__DELAY__DELAY_MS": "2000",
            "MQB__R__OUTPUT__FILE__FORMAT": "text",
        }
        with mock.patch.dict(os.environ, overrides):
            lines = self.succeed("upgrade", "--write", path).stderr.splitlines()
        self.assertIn("set memory_limit to none", lines.pop())
        self.assertEqual(
            [line.split()[-1] for line in lines[1:]],
            [
                "MQB__LOG__LEVEL",
                "MQB__ROUTES__R__STARTUP_TIMEOUT=70ms",
                "MQB__R__INPUT__STEPS__1__DELAY__DELAY=2s",
                "MQB__R__OUTPUT__FILE__FORMAT=envelope_text",
            ],
        )
        self.assertEqual(editions.resolved(self, path), before)


class Files(Case):
    def test_without_write_it_prints_a_diff_and_a_second_run_changes_nothing(self):
        path = self.route_file("input: {SOURCE}\n" + "".join(f"# {n}\n" for n in range(9)) + "output: {file: {path: out}}\n")
        before = path.read_text()
        diff = self.succeed("upgrade", path.name).stdout
        self.assertEqual(path.read_text(), before)
        after = editions.upgrade(self, path)
        self.assertEqual(diff, "".join(difflib.unified_diff(before.splitlines(True), after.splitlines(True), path.name, path.name)))
        inode = path.stat().st_ino
        self.assertEqual(editions.upgrade(self, path), after)
        self.assertEqual(path.stat().st_ino, inode)

    def test_links_permissions_line_endings_and_the_byte_order_mark_stay(self):
        path = self.write("r.yaml", "\ufeff" + expanded(ROUTE).replace("\n", "\r\n"))
        path.chmod(0o660)
        if os.geteuid() == 0:
            os.chown(path, 12345, 12346)
        before = path.stat()
        (self.folder / "link.yaml").symlink_to(path.name)
        editions.upgrade(self, "link.yaml")
        after = path.stat()
        self.assertEqual((after.st_mode, after.st_uid, after.st_gid), (before.st_mode, before.st_uid, before.st_gid))
        self.assertRegex(path.read_bytes().decode(), r"\A\ufeffedition: 2\r\n(.*\r\n)+\Z")
        self.assertCountEqual(os.listdir(self.folder), ["link.yaml", "r.yaml"])

    def test_a_named_endpoint_serves_both_sides_and_both_editions(self):
        shared = self.route_file("endpoints:\n  middle: {file: {path: m.csv, format: csv}}\n", "shared.yaml")
        self.route_file("a: {input: {SOURCE}, output: {ref: middle}}\n", "a.yaml")
        self.route_file("edition: 2\nroutes: {b: {input: {ref: middle}, output: {SINK}}}\n", "b.yaml")
        self.assertIn("edition: 2", editions.upgrade(self, shared, "a.yaml", "b.yaml"))

    def test_paths_in_tests_follow_the_steps(self):
        tests = """
            tests:
              - name: NAME
                input: [payload: x]
                mocks: {output: [fail: permanent]}
                expect:
                  sent:
                    output.middlewares[1].dlq.endpoint: [payload: x]
            """
        beside = self.route_file(tests.replace("NAME", "beside"), "r.test.yaml")
        route = "r:\n  input: {SOURCE}\n  output: {SINK, middlewares: [retry: {}, dlq: {endpoint: {file: {path: dead}}}]}\n"
        for text in (self.upgraded(route + expanded(tests)), beside.read_text()):
            self.assertIn("output.steps[0].dlq.endpoint", text)
        self.assertIn("2 passed", self.succeed("test", "r.yaml").stdout)

    def test_what_cannot_be_shown_equivalent_stays_unchanged(self):
        self.assert_refused("input: {static: a}\nbatch_size: many\n", 2, "r.yaml:2:13: batch_size")
        self.assert_refused(ROUTE + "  ? batch_size\n  : 1\n", 1, "r.yaml:4: upgrade cannot edit")
        self.assert_refused(
            "input: {file: {path: in, format: '${FORMAT:-json}'}}\n", 1, "r.yaml:1: input.file.format: comes from a variable"
        )
        renumbered = "input: {SOURCE}\noutput: {SINK, middlewares: [metrics: {}, dlq: {endpoint: {file: {path: dead}}}]}\n"
        self.assert_refused(renumbered, 1, "identity .* would change")


class Resolved(Case):
    def test_it_shows_effective_options_steps_in_order_and_identities(self):
        path = self.route_file("""
            shutdown_timeout: 3s
            other: {input: {SOURCE}, output: null}
            r:
              required_delivery: at_most_once
              input: {static: a}
              output: {SINK, steps: [dlq: {endpoint: {file: {path: failed}}}, retry: {}]}
              dead_letters: {endpoint: {file: {path: dead}}}
            """)
        (route,) = editions.resolved(self, path, "--route", "r")["routes"].values()
        expected = {"require": ["at_most_once"], "ordered": False, "shutdown_timeout_ms": 3000, "send_window": 8}
        self.assertEqual({key: route["options"][key] for key in expected}, expected)
        self.assertEqual(route["input"]["options"]["body"], "a")
        self.assertEqual([step["type"] for step in route["output"]["steps"]], ["dlq", "retry"])
        self.assertEqual(route["output"]["steps"][0]["nested"]["/endpoint"]["identity"], "output.middlewares[1].dlq.endpoint")
        self.assertEqual(route["dead_letters"]["options"]["path"], "dead")


if __name__ == "__main__":
    bridge.main()
