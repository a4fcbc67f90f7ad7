"""Edition 2 and the common names in plugins, describe, new route, test, copy and conformance."""

import http.server
import json
import pathlib
import re
import shutil
import subprocess
import threading

import bridge

TREE = pathlib.Path(__file__).resolve().parents[2]
ORDERS = '{"id":1}\n{"id":2}\n'


class Case(bridge.Case):
    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual((done.returncode, "warning" in done.stderr), (0, False), done.stderr + done.stdout)
        return done.stdout

    def refuse(self, text, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(text, done.stderr)


class Reference(Case):
    def test_plugins_has_a_line_for_each_component_and_problem(self):
        def listing(*flags):
            command = [program, "plugins", "--plugin", bridge.PLUGINS / "libmqb_file.so", "--plugin", broken, *flags]
            environment = bridge.environment() | {"MQB_PLUGIN_PATH": ""}
            return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=bridge.PATIENCE, check=True).stdout

        program = shutil.copy(bridge.BINARY, self.folder)  # finds no other plugins
        broken = self.write("libmqb_cut.so", "\x7fELF")
        text = listing()
        for name in ("file", "stdin", "stdout", "switch", "filter", "transform", "retry"):
            self.assertEqual(len(re.findall(rf"(?m)^  {name} +(?:in|out|in out) +[A-Z].*\.$", text)), 1, name)
        self.assertRegex(text, r"Problems:\n  \S+libmqb_cut.so: unusable: ")
        self.assertNotIn("libmqb_file.so", text)
        self.assertRegex(listing("--all"), r"(?s)libmqb_file.so\n    ok\n.*sha256")

    def test_describe_shows_one_side_with_the_names_and_defaults_of_edition_2(self):
        text = self.succeed("describe", "file", "--input")
        for expected in (r"\ninput:\n  file:\n    path: ", r"\n  format +string +jsonl\*", r"\n  resume +boolean +true\*"):
            self.assertRegex(text, expected)
        self.assertNotRegex(text, r"\noutput:|rolling|\n  delimiter")
        self.assertRegex(self.succeed("describe", "file", "--all"), r"\n  fsync_interval +duration +1s .*\(replaces fsync_interval_ms\)")
        self.assertRegex(self.succeed("describe", "file", "--edition", "1"), r"\n  fsync_interval_ms +integer +1000 ")
        self.assertRegex(self.succeed("describe", "stdout"), r"(?s)\n  stdout: {}\n.*\n  format +string +lines")
        self.refuse("has no output side", "describe", "stdin", "--output")
        self.refuse("--edition", "describe", "file", "--edition", "3")

    def test_describe_calls_a_step_a_step_except_in_json_and_edition_1(self):
        for name in ("filter", "step:filter", "middleware:filter"):
            self.assertRegex(self.succeed("describe", name), r"^filter: step, built in\n.*\nusable as: a step of a route, or of its input")
            self.assertEqual(json.loads(self.succeed("describe", name, "--json"))["kind"], "middleware")
        self.assertRegex(self.succeed("describe", "filter", "--edition", "1"), r"^filter: middleware, ")
        self.refuse("file is not a step", "describe", "step:file")

    def test_describe_states_each_default_as_a_value(self):
        text = self.succeed("describe", "file", "--input", "--all")
        self.assertNotIn("efault of edition", text)
        self.assertRegex(text, r"\n  csv.on_mismatch +string +fail\* ")  # the example is not CSV
        self.assertRegex(text, r"\n  source_metadata +boolean +false\* .* It is on if the route reads such metadata\.")

    def test_the_example_of_a_route_runs(self):
        self.write("r.yaml", self.succeed("describe", "route").split("\n\n")[1])
        orders = [{"id": total, "total": total, "status": "paid", "customer": {"name": "Ann"}} for total in (99, 100)]
        self.write("orders.jsonl", "".join(json.dumps(order) + "\n" for order in orders))
        self.succeed("check", "--strict", "r.yaml")
        self.succeed("run", "r.yaml", "--drain", "--state-dir", "state")
        self.assertEqual((self.folder / "large-shop.jsonl").read_text(), '{"id":100,"customer":"ann","source":"shop"}\n')

    def test_a_new_route_takes_the_standard_streams_and_its_test_takes_durations(self):
        text = self.succeed("new", "route", "r", "-", "--from", "stdin", "--to", "stdout")
        self.assertTrue(text.startswith("edition: 2\n"), text)
        self.write("r.yaml", text.replace("# steps:", "steps:").replace("#   - filter", "  - filter"))
        self.succeed("check", "--strict", "r.yaml")
        self.succeed("test", "r.yaml")
        self.write("r.yaml", text + "            at_ms: 2000\n    mocks: {output: [delay: 2s]}\n    until: 1m\n")
        self.succeed("test", "r.yaml")

    def test_conformance_warns_of_the_names_that_the_vocabulary_replaces(self):
        done = self.bridge("conformance", bridge.PLUGINS / "libmqb_memory.so", "--case", "schema")
        self.assertEqual((done.returncode, "vocabulary" in done.stdout), (0, False), done.stdout)
        host = re.findall(r'\{"(\w+)", "(\w+)", is_\w+\b(?!, relation::adds)', (TREE / "host/config/surface/vocabulary.cpp").read_text())
        self.assertCountEqual(re.findall(r'\{"(\w+)", "(\w+)"\}', (TREE / "sdk/conformance/replaced_names.hpp").read_text()), host)


class Copy(Case):
    def setUp(self):
        super().setUp()
        self.write("in.jsonl", ORDERS)

    def test_a_uri_is_printed_as_lines_and_no_position_is_saved(self):
        self.assertIn("payload", json.loads(self.succeed("copy", "static:?body=a&count=1", "-")))
        self.assertEqual(self.succeed("copy", "--edition", "2", "static:?body=a&count=2", "-"), "a\na\n")
        for _ in range(2):
            self.assertEqual(self.succeed("copy", "--edition", "2", "file:in.jsonl", "-", "--drain", "--state-dir", "state"), ORDERS)

    def test_transfer_has_the_names_and_defaults_of_edition_2(self):
        self.assertEqual(self.succeed("transfer", "static:?body=a&count=2", "-"), "a\na\n")
        self.assertEqual(self.succeed("transfer", "file:in.jsonl", "-", "--drain", "--filter", "id == 2"), '{"id":2}\n')
        self.refuse('write "max_interval: 1s"', "transfer", "in.jsonl", "stdio:|retry?max_interval_ms=1000")
        self.refuse('unknown option "--edition"', "transfer", "in.jsonl", "-", "--edition=1")
        self.refuse("transfer: --summary - and the target", "transfer", "in.jsonl", "-", "--summary", "-")

    def test_transfer_and_copy_report_the_same_route(self):
        for command in ("transfer", "copy"):
            summary = json.loads(self.succeed(command, "in.jsonl", f"{command}.jsonl", "--summary", "-"))
            self.assertEqual({name: route["delivered"] for name, route in summary["routes"].items()}, {"copy": 2})

    def test_paths_steps_and_the_filter_mean_the_same_in_both_editions(self):
        source = "in.jsonl|transform?expression={id: id * 10}|transform?expression={id: id - 1}"
        for edition in "12":
            self.succeed("copy", "--edition", edition, source, f"{edition}.data", "--filter", "id == 10")
            self.assertEqual((self.folder / f"{edition}.data").read_text(), '{"id":10}\n')

    def test_parameters_take_common_names(self):
        source = "in.jsonl?format=lines&max_message_bytes=1kB"
        for edition in "12":
            self.assertEqual(self.succeed("copy", "--edition", edition, source, "stdio:|retry?max_interval=1s"), ORDERS)
        self.refuse('write "max_interval: 1s"', "copy", "--edition", "2", source, "stdio:|retry?max_interval_ms=1000")


class UnstatedEdition(Case):
    ROUTES = "routes:\n  r:\n    input: {file: {path: in.jsonl, format: jsonl}}\n    output: {file: {path: out.jsonl, format: jsonl}}\n"
    COPY = ("copy", "in.csv", "null:")

    def setUp(self):
        super().setUp()
        self.write("in.jsonl", ORDERS)
        self.write("in.csv", "id\n1\n")
        self.write("r.yaml", self.ROUTES)

    def notes(self, *arguments):
        done = self.bridge_with_notes(*arguments)
        self.assertEqual((done.returncode, "edition" in done.stdout), (0, False), done.stderr)
        return [line for line in done.stderr.splitlines() if "edition" in line]

    def test_one_note_names_the_option_and_the_fix_and_passes_strict(self):
        for command in (["check", "r.yaml"], ["run", "r.yaml", "--drain"]):
            [note] = self.notes(*command, "--strict")
            self.assertRegex(note, r'note: no edition is set in r.yaml, .* apply to file.resume\. .*"edition: 2"')
        [note] = self.notes(*self.COPY, "--strict")
        self.assertRegex(note, r"^note: .* apply to file.csv.on_mismatch\. .*mqbridge transfer")

    def test_a_stated_edition_gets_none(self):
        for edition in "12":
            self.write("r.yaml", f"edition: {edition}\n{self.ROUTES}")
            for command in (["check", "r.yaml"], ["run", "r.yaml", "--drain", "--state-dir", edition], [*self.COPY, "--edition", edition]):
                self.assertEqual(self.notes(*command), [])
        self.assertEqual(self.notes("transfer", *self.COPY[1:]), [])

    def test_there_is_none_if_no_default_differs(self):
        self.write("r.yaml", self.ROUTES.replace("in.jsonl", "in.jsonl, resume: false"))
        for command in (["check", "r.yaml"], ["run", "r.yaml", "--drain"], ["copy", "in.jsonl", "copy.jsonl"]):
            self.assertEqual(self.notes(*command), [])

    def test_it_is_about_the_file_that_lacks_the_edition(self):
        self.write("first.yaml", "edition: 1\nroutes: {other: {input: {file: {path: in.jsonl}}, output: {null: {}}}}\n")
        [note] = self.notes("check", "first.yaml", "r.yaml")
        self.assertRegex(note, r"set in r.yaml, .* apply to file.resume\. ")

    def test_json_and_higher_log_levels_have_none(self):
        self.assertEqual(self.notes("check", "r.yaml", "--json"), [])
        for command in (["run", "r.yaml", "--drain"], self.COPY):
            self.assertEqual(self.notes(*command, "--log-format", "json"), [])
            self.assertEqual(self.notes(*command, "--log-level", "warning"), [])


class Http(Case):
    def test_a_parameter_that_went_to_the_server_still_does(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                requests.append((self.path, self.headers["X-A"]))
                self.send_response_only(204)
                self.end_headers()

        requests = []
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        for edition, query, expected in (
            (1, "headers.X-A=b&token=t&request_timeout=9s", ("/?headers.X-A=b&token=t&request_timeout=9s", None)),
            (1, "option.headers.X-A=b", ("/", "b")),
            (2, "headers.X-A=b&request_timeout=9s&connect_timeout=5", ("/?connect_timeout=5", "b")),
        ):
            done = self.bridge("copy", "--edition", edition, "static:?body=a&count=1", f"http://127.0.0.1:{server.server_port}/?{query}")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(requests.pop(), expected)

    def test_conformance_warns_of_a_replaced_name_and_passes(self):
        self.write("c.json", json.dumps({"endpoint": "http", "config": {"url": "http://127.0.0.1:0"}}))
        done = self.bridge("conformance", bridge.PLUGINS / "libmqb_http.so", "--config", "c.json", "--case", "schema")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout, r'warning: .*"bearer_token".*"token"')


if __name__ == "__main__":
    bridge.main()
