"""mqbridge transfer: two URIs are one route; what it says, how it ends, and what it says of a URI that is wrong."""

import json
import os
import pty
import re
import signal
import socket
import subprocess
import time

import bridge

# Source, target, and what has to be said of them.
BAD = [
    ("file:in.txt", "switch:?when=true", 'TARGET: "switch" takes when and to in pairs'),
    ("file:in.txt", "fanout:?too=null:", 'TARGET: "fanout" has no parameter "too"'),
    ("nowhere.txt", "null:", 'SOURCE: cannot read "nowhere.txt": No such file or directory'),
    ("", "null:", "SOURCE: the URI is empty"),
    ("fiel:in.txt", "null:", 'SOURCE: no plugin offers the endpoint "fiel"; did you mean file?'),
    ("file:in.txt?formt=lines", "null:", 'SOURCE: "file" has no parameter "formt" (did you mean "format"?)'),
    ("file:in.txt?format", "null:", 'SOURCE: the parameter "format" has no value'),
    ("file:in.txt?format=row", "null:", "SOURCE: input.file.format: "),
    ("file:in.txt?format=lines&format=lines", "null:", 'SOURCE: "format" is set twice'),
    ("file:in.txt?path=other.txt", "null:", 'SOURCE: "path" is set twice'),
    ("file:in%2", "null:", 'SOURCE: "%2" is not a valid escape'),
    ("file:${MQB_NOT_SET}.txt", "null:", "SOURCE: input.file.path: the variable MQB_NOT_SET is not set"),
    ("file:in.txt", "null:x", 'TARGET: "null" does not accept a path; remove "x"'),
    ("file:in.txt", "file:o|rety?max_attempts=1", 'TARGET: no plugin offers the middleware "rety"'),
    ("file:in.txt", "file:o|rety?max_attempts=1", '(did you mean "retry"?)'),
    (
        "file:in.txt",
        "file:o.txt|retry?max_attempts=many",
        'TARGET: output.steps[0].retry.max_attempts: "many" is not valid here; expected integer',
    ),
    ("file:in.txt", "file:o|?x=1", 'TARGET: the middleware "" after | has no valid name'),
    ("file:in.txt", "file:o|dlq?endpoint=nowhere", 'TARGET: "nowhere" has no scheme'),
    ("file:in.txt", "file:o?csv={", 'TARGET: parameter "csv" is not valid JSON'),
    ("file:in.txt", "file:in.txt", '"in.txt" is read by the same route'),
    ("null:", "file:o.txt", '"null" cannot be used on an input'),
]


class Transfer(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("in.txt", "a\nb\nc\n")

    def transfer(self, *words, data=None, **extra):
        return subprocess.run(
            [bridge.BINARY, "transfer", *words],
            cwd=self.folder,
            check=False,
            env=bridge.environment() | extra,
            input=data,
            stdin=None if data is not None else subprocess.DEVNULL,
            capture_output=True,
            timeout=bridge.PATIENCE,
        )

    def ledger(self):
        return json.loads((self.folder / "s.json").read_text())["routes"]["copy"]

    def text(self, name):
        return (self.folder / name).read_text()

    def test_an_openssl_without_digests_stops_only_a_route_that_uses_one(self):
        self.write("openssl.cnf", "openssl_conf = init\n[init]\nproviders = providers\n[providers]\nbase = on\n[on]\nactivate = 1\n")
        words = ("file:in.txt?format=lines", "file:out.txt?format=lines", "--drain")
        done = self.transfer(*words, "--filter", 'sha256($text) != ""', OPENSSL_CONF="openssl.cnf")
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(b"OpenSSL cannot compute sha256", done.stderr)
        done = self.transfer(*words, OPENSSL_CONF="openssl.cnf")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.text("out.txt"), "a\nb\nc\n")

    def test_a_file_to_a_file(self):
        done = self.transfer("file:in.txt?format=lines", "file:out.txt?format=lines", "--drain", "--summary", "s.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.text("out.txt"), "a\nb\nc\n")
        self.assert_delivered(self.ledger(), 3)
        self.assertRegex(done.stdout.decode(), r"^copied 3 messages in [0-9.]+ s \(\d+ messages/s\)\n$")
        self.assertRegex(done.stderr.decode(), r"(?m)^copy +completed +3 +3 +0 ")

    def test_forms_of_a_path(self):
        for number, uri in enumerate(
            [
                "file:in.txt",
                "file://in.txt",
                f"file:{self.folder}/in.txt",
                f"file://{self.folder}/in.txt",
                "file:i%6e.txt",
                "file:${NAME}.txt",
                "file:${NAME:-x}.txt",
                "file:${OTHER:-in.txt}",
                "file:${env:NAME}.txt",
            ]
        ):
            with self.subTest(uri):
                done = self.transfer(uri + "?format=lines", f"file:out{number}?format=lines", "--drain", NAME="in")
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(self.text(f"out{number}"), "a\nb\nc\n")

    def test_a_value_cannot_change_the_parts(self):
        self.write("a?b|c&d=e%20", "x\n")
        done = self.transfer("file:${NAME}?format=lines", "file:out.txt?format=lines", "--drain", NAME="a?b|c&d=e%20")
        self.assertEqual((done.returncode, self.text("out.txt")), (0, "x\n"), done.stderr)
        done = self.transfer("file:a%3Fb%7Cc&d=e%2520?format=lines", "file:out%24%7BX%7D?format=lines", "--drain")
        self.assertEqual((done.returncode, self.text("out${X}")), (0, "x\n"), done.stderr)

    def test_standard_streams_carry_data_and_nothing_else(self):
        for source, target in (
            ("-?format=lines", "-?format=lines"),
            ("stdio:?format=lines", "stdio:?format=lines|retry?max_attempts=2"),
            ("file:-?format=lines", "file:-?format=lines"),
        ):
            done = self.transfer(source, target, data=b"x\ny\n")
            self.assertEqual((done.returncode, done.stdout), (0, b"x\ny\n"), done.stderr)
            self.assertIn(b"copied 2 messages", done.stderr)
        self.assertEqual(self.transfer("file:in.txt", "-", "--summary", "-").returncode, 2)

    def test_standard_streams_in_a_route_file(self):
        self.write(
            "r.yaml",
            '{exit_on_empty: true, input: {file: {path: "-", format: csv}},'
            ' output: {file: {path: "-", format: csv, csv: {separator: tab}}}}\n',
        )
        for before in ("", "x\ty\n0\t0\n"):
            with open(self.folder / "out.txt", "w") as out:
                out.write(before)
                out.flush()
                done = subprocess.run(
                    [bridge.BINARY, "run", "r.yaml"],
                    cwd=self.folder,
                    check=False,
                    env=bridge.environment(),
                    input=b"x,y\n1,2\n3,\n",
                    stdout=out,
                    stderr=subprocess.PIPE,
                    timeout=bridge.PATIENCE,
                )
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(self.text("out.txt"), (before or "x\ty\n") + "1\t2\n3\t\n")
        self.assertEqual(sorted(path.name for path in self.folder.glob("*.writing")), [])

    def test_a_standard_output_that_its_reader_closes_ends_the_copy(self):
        """Before the first message, and in the middle of a batch; what nobody took is not acknowledged."""
        for size, wanted in ((3, 0), (100_000, 4)):
            with self.subTest(size):
                self.write("many.txt", "".join(f"{i:09}\n" for i in range(size)))
                reading, writing = os.pipe()
                if not wanted:
                    os.close(reading)
                process = subprocess.Popen(
                    [bridge.BINARY, "transfer", "file:many.txt?format=lines", "-?format=lines", "--summary", "s.json"],
                    cwd=self.folder,
                    env=bridge.environment(),
                    stdin=subprocess.DEVNULL,
                    stdout=writing,
                    stderr=subprocess.PIPE,
                    text=True,
                )
                self.addCleanup(process.kill)
                os.close(writing)
                if wanted:
                    os.read(reading, wanted)
                    os.close(reading)
                errors = process.communicate(timeout=bridge.PATIENCE)[1]
                self.assertEqual(process.returncode, 1, errors)
                self.assertIn("cannot write to file target '/dev/stdout': standard output was closed by its reader", errors)
                ledger = self.ledger()
                self.assert_exact(ledger)
                self.assertEqual(ledger["state"], "failed")
                self.assertLess(ledger["delivered"], size)

    def test_the_steps_and_the_endpoint_in_one(self):
        done = self.transfer(
            "static:?body=%7B%7D&count=5",
            "file:out.txt?format=lines|dlq?endpoint=file%3Adead.txt|retry?max_attempts=2",
            "--summary",
            "s.json",
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_delivered(self.ledger(), 5)
        self.assertEqual(self.text("out.txt"), "{}\n" * 5)
        self.assertTrue((self.folder / "dead.txt").exists())

    def test_a_map_is_json(self):
        self.write("in.csv", "a;b\n1;2\n")
        done = self.transfer('file:in.csv?format=csv&csv={"separator":";"}', "-?format=lines", "--drain")
        self.assertEqual((done.returncode, json.loads(done.stdout)), (0, {"a": "1", "b": "2"}), done.stderr)

    def test_a_limit_is_exact_and_an_end(self):
        for limit in (1, 2, 3):
            with self.subTest(limit):
                (self.folder / "out.txt").unlink(missing_ok=True)
                done = self.transfer(
                    "file:in.txt?format=lines",
                    "file:out.txt?format=lines",
                    "--limit",
                    str(limit),
                    "--batch-size",
                    "2",
                    "--summary",
                    "s.json",
                )
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assert_delivered(self.ledger(), limit)
                self.assertEqual(self.text("out.txt"), "a\nb\nc\n"[: 2 * limit])
        done = self.transfer("static:?body=x", "null:", "--limit", "100001", "--concurrency", "4", "--summary", "s.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_delivered(self.ledger(), 100001)

    def test_waiting_ends_when_nothing_comes(self):
        began = time.monotonic()
        done = self.transfer("file:in.txt?format=lines", "file:out.txt?format=lines", "--wait", "0.5", "--summary", "s.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreaterEqual(time.monotonic() - began, 0.5)
        self.assert_delivered(self.ledger(), 3, "stopped")

    def test_time_in_which_the_copy_is_suspended_is_not_idle_time(self):
        began = time.monotonic()
        running = self.start("transfer", "file:in.txt?format=lines", "-?format=lines", "--wait", "1")
        self.assertTrue(running.wait_until(lambda: running.output_size > 0), running.text)
        time.sleep(0.3)  # into the idle period; a longer delay cannot fail the test
        running.process.send_signal(signal.SIGSTOP)
        time.sleep(1)
        running.process.send_signal(signal.SIGCONT)
        self.assertEqual(running.end(), 0, running.text)
        self.assertGreaterEqual(time.monotonic() - began, 1.8)

    def test_without_drain_it_goes_on_until_a_signal(self):
        running = self.start("transfer", "file:in.txt?format=lines", "-?format=lines")
        self.assertTrue(running.wait_until(lambda: running.output_size == 6))
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0, running.text)
        self.assert_delivered(running.ledgers()["copy"], 3, "stopped")

    def test_a_signal_before_the_end_of_the_data_is_a_failure(self):
        self.write("in.txt", "a\n" * 100_000)
        running = self.start("transfer", "in.txt", "-?format=lines|limiter?messages_per_second=100", "--batch-size", 1)
        self.assertTrue(running.wait_until(lambda: running.output_size))
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 1, running.text)
        self.assertIn("the target is incomplete", running.text)

    def test_what_is_wrong_is_named(self):
        for source, target, expected in BAD:
            with self.subTest(source=source, target=target):
                done = self.transfer(source, target)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(expected, done.stderr.decode())
                self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
        done = self.transfer("file:in.txt", "null:", "--filter", "a >")
        self.assertEqual(
            (done.returncode, done.stderr.decode().splitlines()),
            (2, ["--filter: input.steps[0].filter: expected a value, but the expression ends", "  a >", "     ^"]),
        )
        for words in (["--limit", "0"], ["--wait", "0"], ["--concurrency", "0"], ["--batch-size", "0"]):
            self.assertEqual(self.transfer("file:in.txt", "null:", *words).returncode, 2, words)

    def test_a_filter_lets_through_what_it_holds_of(self):
        self.write("in.jsonl", '{"a":1,"k":"x"}\n{"a":2,"k":"x"}\n{"a":3,"k":"y"}\n')
        done = self.transfer(
            "file:in.jsonl?format=lines|filter?expression=a%20%3E%201",
            "file:out.jsonl?format=lines",
            "--filter",
            "`${k}!` == 'x!'",
            "--drain",
            "--summary",
            "s.json",
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((self.folder / "out.jsonl").read_text(), '{"a":2,"k":"x"}\n')
        ledger = json.loads((self.folder / "s.json").read_text())["routes"]["copy"]
        self.assertEqual((ledger["received"], ledger["delivered"], ledger["filtered"]), (3, 1, 2))
        # It is taken as it is, whatever a route file would make of it.
        self.write("price.jsonl", '{"p":"$$x"}\n{"p":"$x"}\n')
        done = self.transfer("file:price.jsonl?format=lines", "file:price.out?format=lines", "--filter", 'p == "$$x"', "--drain")
        self.assertEqual((done.returncode, (self.folder / "price.out").read_text()), (0, '{"p":"$$x"}\n'), done.stderr)
        done = self.transfer("file:price.jsonl?format=lines", "null:", "--filter", "", "--drain")
        self.assertEqual(done.returncode, 2, done.stderr)

    def test_what_is_refused_is_kept_or_ends_the_copy(self):
        self.write("in.txt", "a\ntoo long\nb\n")
        target = "file:out.txt?format=lines&max_message_bytes=3"
        done = self.transfer("file:in.txt?format=lines", target, "--drain", "--summary", "s.json")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertEqual(self.ledger()["state"], "failed")
        self.assertEqual(self.ledger()["dead_lettered"], 0)
        for words, more, code in (
            ("--quiet", "|dlq?endpoint=file%3Adead.txt%3Fformat%3Dlines", 3),
            ("--no-strict", "|dlq?endpoint=file%3Adead.txt%3Fformat%3Dlines", 0),
            ("--quiet", "", 3),
        ):
            with self.subTest(words + more):
                for name in ("out.txt", "dead.txt"):
                    (self.folder / name).unlink(missing_ok=True)
                done = self.transfer(
                    "file:in.txt?format=lines",
                    target + more,
                    "--drain",
                    "--summary",
                    "s.json",
                    "--state-dir",
                    str(self.folder / "state"),
                    words,
                )
                self.assertEqual(done.returncode, code, done.stderr)
                self.assert_exact(self.ledger())
                self.assertEqual((self.ledger()["received"], self.ledger()["delivered"], self.ledger()["dead_lettered"]), (3, 2, 1))
                self.assertEqual(self.text("out.txt"), "a\nb\n")
                if more:
                    self.assertEqual(self.text("dead.txt"), "too long\n")
        self.assertEqual(
            [letter["route"] for letter in json.loads(self.bridge("dlq", "list", "--json", "--state-dir", "state").stdout)], ["copy"]
        )

    def test_a_source_that_is_not_there_fails(self):
        done = self.transfer("file:nowhere.txt", "null:", "--drain")
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"nowhere.txt", done.stderr)

    def test_secrets_of_files_are_not_told(self):
        self.write("secret", "hunter2-hunter2")
        done = self.transfer("file:${file:" + str(self.folder / "secret") + "}?format=lines", "null:", "--drain")
        self.assertEqual(done.returncode, 1)
        self.assertNotIn(b"hunter2", done.stdout + done.stderr)

    def test_the_password_of_a_uri_is_never_told(self):
        uri = "//me:pw1@h:5/q"
        for words in (
            ["file:" + uri, "null:"],
            ["nothing:" + uri, "null:"],
            ["null:" + uri, "null:"],
            ["file:in.txt", "file:" + uri],
            ["file:in.txt", "null:", "spare:" + uri],
            ["file:in.txt", "null:", "--limit", "x:" + uri],
            ["x:" + uri],
            ["file:in.txt?format=x:" + uri, "null:"],
            ["file:in.txt?x:" + uri, "null:"],
            ["file:x:" + uri, "null:", "--drain"],
            ["static:?body=x&count=x:" + uri, "null:"],
            ["file:in.txt", "null:|dlq?endpoint=file%3A%2F%2Fme%3Apw1%40h"],
            ["file:in.txt", "null:", "--state-dir", "/dev/null/x:" + uri],
        ):
            with self.subTest(words):
                done = self.transfer(*words)
                self.assertNotEqual(done.returncode, 0)
                self.assertTrue(done.stderr)
                self.assertNotIn(b"pw1", done.stdout + done.stderr)

    def test_no_part_of_a_password_with_an_unescaped_character_is_told(self):
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        cut = ("head?tail", "head|tail", "he@ad?tail", "123?tail", "head?tail=x", "head|tail?x=y", "head${tail}", "${tail}")
        for command, passwords in (("transfer", cut), ("copy", (*cut, "head$tail", "$tail", "head$TAIL"))):
            for password in passwords:
                with self.subTest(f"{command} {password}"):
                    done = self.bridge(command, "file:in.txt", f"mqtt://me:{password}@{address}/q")
                    self.assertNotEqual(done.returncode, 0)
                    self.assertRegex(done.stderr, "password.*(%3F|%24)")
                    self.assertNotRegex(done.stderr, "(?i)head|tail")
            done = self.bridge(command, "file:in.txt", f"mqtt://me:${{MQB_NOT_SET}}@{address}/q")
            self.assertIn("variable MQB_NOT_SET is not set", done.stderr)

    def transfer_on_terminal(self, *words):
        """Runs with a terminal for standard error; what it showed."""
        ours, theirs = pty.openpty()
        process = subprocess.Popen(
            [bridge.BINARY, "transfer", *words],
            cwd=self.folder,
            env=bridge.environment() | {"TERM": "xterm"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=theirs,
        )
        os.close(theirs)
        shown = bridge.shown_on(ours)
        output = process.stdout.read()
        process.stdout.close()
        self.assertEqual(process.wait(timeout=bridge.PATIENCE), 0, shown)
        return shown, output

    def test_progress_is_for_terminals(self):
        words = ["file:in.txt?format=lines", "file:out.txt?format=lines", "--wait", "0.5"]
        shown, _ = self.transfer_on_terminal(*words)
        lines = re.findall(r"\r\x1b\[K([^\r\x1b]+)", shown)
        self.assertRegex(shown, r"\r\x1b\[K3 messages, 3 B; \d+ messages/s, \d+ B/s")
        self.assertRegex(shown, r" messages/s, \d+ B/s; 0 B to go")
        self.assertLessEqual(len(lines), 20)  # at most ten a second
        self.assertNotIn("\x1b", self.transfer_on_terminal(*words, "--quiet")[0])
        piped, output = self.transfer_on_terminal("file:in.txt?format=lines", "-?format=lines", "--wait", "0.5")
        self.assertNotIn("\x1b", piped)
        self.assertEqual(output, b"a\nb\nc\n")
        self.assertNotIn(b"\x1b", self.transfer(*words).stderr)


class ClosedStreams(bridge.Case):
    """No file of the host gets the number of a standard stream that was closed, so nothing is written into it by mistake."""

    def transfer_with(self, closed, *arguments):
        return subprocess.run(
            ["sh", "-c", f'exec "$0" "$@" {closed}', bridge.BINARY, "transfer", *arguments, "--drain"],
            cwd=self.folder,
            check=False,
            env=bridge.environment(),
            capture_output=True,
            text=True,
            timeout=bridge.PATIENCE,
        )

    def test_an_output_that_is_closed_takes_nothing_from_the_source(self):
        self.write("in.txt", "1234567\n")
        done = self.transfer_with(">&-", "file:in.txt?format=lines&delete=true", "-?format=lines")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("standard output is closed, or not for writing", done.stderr)
        self.assertEqual((self.folder / "in.txt").read_text(), "1234567\n")

    def test_an_input_that_is_closed_is_told(self):
        done = self.transfer_with("<&-", "-?format=lines", "file:out.txt?format=lines")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("standard input is closed, or not for reading", done.stderr)

    def test_without_the_others_a_file_is_copied_all_the_same(self):
        self.write("in.txt", "".join(f"{n}\n" for n in range(1000)))
        done = self.transfer_with("<&- 2>&-", "file:in.txt?format=lines", "file:out.txt?format=lines")
        self.assertEqual(done.returncode, 0)
        self.assertEqual((self.folder / "out.txt").read_text(), (self.folder / "in.txt").read_text())


class ShortForms(bridge.Case):
    def transfer(self, target):
        """What the files a and b get."""
        self.write(
            "in", "".join(json.dumps({"message_id": n, "payload": f'{{"n":{n}}}', "metadata": {"k": f"v{n}"}}) + "\n" for n in (1, 2))
        )
        files = [self.write(name, "") for name in "ab"]
        done = self.bridge(
            "transfer", "file:in?format=envelope_text", target.format(*(f"file%3A{name}%3Fformat%3Dlines" for name in "ab")), "--drain"
        )
        self.assert_ended(done)
        return [[json.loads(line)["n"] for line in one.read_text().splitlines()] for one in files]

    def test_outputs_that_are_made_of_outputs(self):
        self.assertEqual(self.transfer("fanout:?to={}&mirror={}"), [[1, 2], [1, 2]])
        self.assertEqual(self.transfer("fanout:?to={}&mirror={}%26max_message_bytes%3D1"), [[1, 2], []])
        self.assertEqual(self.transfer("switch:?when=n>1&to={}&when=true&to={}"), [[2], [1]])
        self.assertEqual(self.transfer("switch:?metadata_key=k&case.v1={}&default={}"), [[1], [2]])
        self.assertEqual(self.transfer("request:?to={}"), [[1, 2], []])

    def test_a_socket(self):
        self.start("transfer", f"unix://{self.folder}/s?ack=true", "file:a?format=lines", "--state-dir", "other")
        self.assertEqual(self.transfer(f"ipc://{self.folder}/s?ack=true"), [[1, 2], []])


if __name__ == "__main__":
    bridge.main()
