"""`copy` takes the URIs and flags of mq-bridge's command, and exits with its codes."""

import gzip
import http.server
import json
import subprocess
import threading

import bridge

ROWS = "".join(f'{{"n":{number}}}\n' for number in range(1, 7))
SOURCE, TARGET = "file://in?format=raw", "file://out?format=raw"


class CopyCase(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("in", ROWS)

    def copy(self, *arguments, data="", **variables):
        return subprocess.run(
            [bridge.BINARY, "copy", *arguments],
            cwd=self.folder,
            env=bridge.environment() | variables,
            input=data,
            capture_output=True,
            text=True,
            timeout=bridge.PATIENCE,
            check=False,
        )

    def drain(self, *arguments, **how):
        done = self.copy(*arguments, "--drain", **how)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def refuse(self, expected, *arguments, code=1):
        done = self.copy(*arguments)
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertIn(expected, done.stderr)

    def text(self, name="out"):
        return (self.folder / name).read_text()

    def numbers(self, name="out"):
        return [json.loads(line)["n"] for line in self.text(name).splitlines()]


class Uris(CopyCase):
    def test_a_file_holds_envelopes_whatever_its_extension(self):
        self.drain(SOURCE, "file://out.csv")
        self.assertEqual([json.loads(line)["payload"] for line in self.text("out.csv").splitlines()], ROWS.splitlines())
        self.assertEqual(self.drain("file:out.csv", "-?format=raw"), ROWS)
        self.assertEqual(json.loads(self.drain("-?format=raw", "-", data="plain\n"))["payload"], "plain")

    def test_a_suffix_selects_the_compression(self):
        self.drain(SOURCE, "file://out.gz?format=raw")
        self.assertEqual(gzip.decompress((self.folder / "out.gz").read_bytes()).decode(), ROWS)
        self.assertEqual(self.drain("file://out.gz?format=raw", "-?format=raw"), ROWS)

    def test_a_path_is_not_decoded_and_a_plus_in_a_parameter_is_a_space(self):
        self.drain("static:?body=a+b%2B", "file://a%20b+?format=raw", "--limit", "1")
        self.assertEqual(self.text("a%20b+"), "a b+\n")

    def test_a_variable_can_hold_a_whole_uri_and_needs_no_braces(self):
        self.drain("${SOURCE}", "file://$NAME?format=raw", SOURCE=SOURCE, NAME="out")
        self.assertEqual(self.text(), ROWS)
        self.refuse("SOURCE: the variable MQB_NOT_SET is not set", "file://$MQB_NOT_SET", TARGET)

    def test_other_parameters_of_static_are_metadata(self):
        self.write("body", "$x")
        record = json.loads(self.drain("static:?body_file=body&tenant=a", "-", "--limit", "1"))
        self.assertEqual((record["payload"], record["metadata"]), ("$x", {"tenant": "a"}))

    def test_a_map_is_json(self):
        self.write("in", "a;b\n1;2\n")
        self.assertEqual(self.drain('file://in?format=csv&csv={"separator":";"}', "-?format=raw"), '{"a":"1","b":"2"}\n')

    def test_middlewares_run_from_the_last_to_the_first_and_after_the_filter(self):
        source = SOURCE + "|transform?expression={n: n * 10}|delay?delay_ms=1|transform?expression={n: n - 1}|filter?n>2|metrics"
        self.drain(source, TARGET, "--filter", "n < 5")
        self.assertEqual(self.numbers(), [20, 30])

    def test_outputs_that_are_made_of_outputs(self):
        for target, expected in (
            ("fanout:?to={}&mirror={}", [6, 6]),
            ("switch:?when=n>4&to={}&default={}", [2, 4]),
            ("switch:?metadata_key=mq_bridge.original_format&case.other={}&case.raw={}", [0, 6]),
            ("request:?to={}", [6, 0]),
        ):
            with self.subTest(target):
                for name in "ab":
                    self.write(name, "")
                self.drain(SOURCE, target.format(*(f"file%3A{name}%3Fformat%3Draw" for name in "ab")))
                self.assertEqual([len(self.numbers(name)) for name in "ab"], expected)

    def test_a_connection_url_keeps_the_parameters_that_are_not_options(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_PUT(self):
                requests.append((self.path, self.headers["X-A"], self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response_only(204)
                self.end_headers()

        requests = []
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        options = 'method=PUT&request_timeout_ms=9000&custom_headers={"X-A":"b"}'
        self.drain(SOURCE, f"http://127.0.0.1:{server.server_port}/p?format=csv&{options}&tls=false", "--limit", "1")
        self.assertEqual(requests, [("/p?format=csv&tls=false", "b", b'{"n":1}')])

    def test_each_scheme_gives_a_valid_endpoint(self):
        """The batch size is invalid, so that nothing connects."""
        host = "127.0.0.1:9"
        sources = [
            f"kafka://{host},{host}?topic=t&group_id=g",
            f"nats://{host}/a.b?stream=s",
            f"rabbitmq://u:p@{host}/v?queue=q&heartbeat=5",
            f"mqtt://{host}?topic=t",
            f"valkey://{host}/0?stream=s",
            f"ibm-mq://{host}?queue_manager=m&channel=c&queue=q",
            f"aws://_/?queue_url=http://{host}/1/q&region=r",
            f"zmq://{host}?socket_type=pull",
            f"zeromq://tcp://{host}?socket_type=sub",
            f"postgres://u@{host}/d?table=t&cursor_column=id&sslmode=disable",
            "sqlite://a.db?table=t",
            f"pgcdc://u@{host}/d?publication=p",
            f"mongodb://{host}?database=d&collection=c&directConnection=true",
            f"clickhouse://{host}?table=t&cursor_column=id",
            "spool://spool",
            f"local-store://{self.folder}/objects",
            "s3://bucket/prefix?format=raw",
            f"http://{host}",
            f"ws://{host}",
            f"grpc://{host}?topic=t",
            "memory://channel?capacity=5",
            f"meilisearch://{host}?index=i",
            f"qdrant://{host}/c",
        ]
        targets = [
            f"elasticsearch+https://{host}/i",
            f"typesense://{host}/c",
            f"mongodb://_/?url=mongodb%3A%2F%2F{host}&database=d&collection=c",
            f"http-bulk:?url=http://{host}&config={{http_bulk: {{upsert: {{path: /p}}}}}}",
            f"mariadb://u@{host}/d?table=t&columns=auto",
        ]
        for ends in [*((source, "null:") for source in sources), *((SOURCE, target) for target in targets)]:
            with self.subTest(ends):
                errors = [line for line in self.copy(*ends, "--batch-size", "0").stderr.splitlines() if "warning: " not in line]
                self.assertEqual([line.partition(":")[0] for line in errors], ["--batch-size"], errors)


class Flags(CopyCase):
    def test_the_ends_can_be_options(self):
        self.drain("--from", SOURCE, "--to", TARGET, "--color", "never", "-v")
        self.assertEqual(self.text(), ROWS)

    def test_the_limit_counts_the_messages_that_pass_the_filter(self):
        self.write("in", ROWS * 500)
        done = self.copy(SOURCE, TARGET, "--filter", "n > 4", "--limit", "3")
        self.assertEqual((done.returncode, self.numbers()), (0, [5, 6, 5]), done.stderr)

    def test_wait_drains_as_soon_as_a_message_has_come(self):
        self.write("in", "")
        running = self.start("copy", SOURCE, TARGET, "--wait", "3600", "-v")
        self.assertTrue(running.wait_for("file to file"), running.text)
        self.until(lambda: running.wait_a_moment() and (self.folder / "out").exists())
        with open(self.folder / "in", "a") as to:
            to.write(ROWS)
        self.assertEqual((running.end(), self.text()), (0, ROWS), running.text)

    def test_wait_ends_without_a_message(self):
        self.write("in", "")
        for seconds in ("0", "1"):
            self.assertEqual(self.copy(SOURCE, TARGET, "--wait", seconds).returncode, 0)

    def test_a_cursor_is_resumed_unless_no_resume_is_passed(self):
        self.drain(SOURCE, "sqlite://a.db?table=t&auto_create_table=true")
        source = "sqlite://a.db?table=t&cursor_column=id&cursor_id=c"
        counts = [len(self.drain(source, "-?format=raw", flag).splitlines()) for flag in ("--resume", "--resume", "--no-resume")]
        self.assertEqual(counts, [6, 0, 6])

    def test_resume_needs_a_position_with_a_name(self):
        self.refuse("SOURCE: --resume needs group_id=NAME in the source", "kafka://127.0.0.1:9?topic=t", TARGET, "--resume")
        self.refuse("SOURCE: --resume needs checkpoint_store", f"local-store://{self.folder}?cursor_id=c", TARGET, "--resume")
        self.refuse('SOURCE: --resume is not supported for "file"', SOURCE, TARGET, "--resume")


class Mistakes(CopyCase):
    def test_a_plain_path_is_left_to_transfer(self):
        for ends in (("in", TARGET), (SOURCE, "./out")):
            self.refuse("`mqbridge transfer` takes file paths", *ends, "--drain")
        self.assertFalse((self.folder / "out").exists())

    def test_an_option_of_mqbridge_is_left_to_transfer(self):
        for source in ("file://in?format=lines", "file://in?max_message_bytes=5", SOURCE + "|delay?delay=1s"):
            self.refuse("use `mqbridge transfer`", source, TARGET)

    def test_only_an_invalid_flag_exits_with_2(self):
        self.refuse("--nope", SOURCE, TARGET, "--nope", code=2)
        self.refuse("needs SOURCE and TARGET", SOURCE)
        self.refuse('has no parameter "formt" (did you mean "format"?)', SOURCE + "&formt=raw", TARGET)
        self.refuse('no plugin offers the endpoint "nope"', "nope://x", TARGET)
        self.refuse('no plugin offers the middleware "rety"', SOURCE, TARGET + "|rety")
        self.refuse('parameter "csv" is not valid JSON', SOURCE + "&csv={", TARGET)
        self.refuse("none", "file://none", TARGET, "--drain")

    def test_a_password_is_never_shown(self):
        for source in (
            "kafka://me:pw1@127.0.0.1:9?nope=1",
            "nope://me:pw1@h",
            "file://in?format=x://me:pw1@h",
            "file://in?x://me:pw1@h",
            "//me:pw1@h",
        ):
            with self.subTest(source):
                done = self.copy(source, "null:")
                self.assertEqual(done.returncode, 1)
                self.assertNotIn("pw1", done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
