"""Plain lines through jq and the shell's tools, and the life of a child process."""

import itertools
import json
import pathlib

import bridge
import routes
from routes import file, numbers, route


def command(*run, **options):
    return {"command": {"run": run} | options}


def shell(script, **options):
    return command("sh", "-c", script, **options)


def is_alive(pid):
    try:
        return ") Z " not in pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


class Lines(routes.Case):
    def through(self, lines, step, **more):
        return self.drain(self.append(lines), file("out"), steps=[step], reconnect_interval="10ms", **more)

    def assert_letters(self, running, *patterns):
        errors = [letter["error"] for letter in self.dead_letters(running)]
        self.assertEqual(len(errors), len(patterns), errors)
        for pattern in patterns:
            self.assertRegex("\n".join(errors), pattern)

    def test_a_check_does_not_start_the_program_of_an_input(self):
        for options in ({}, {"interval": "1ms"}):
            done = self.check(command("touch", "started", **options), None, "--connect")
            self.assertEqual((done.returncode, "not tried" in done.stdout), (0, not options), done.stdout + done.stderr)
            self.assertFalse((self.folder / "started").exists())

    def test_lines_pass_three_programs_in_order(self):
        self.drain(command("seq", "0", "19999"), command("tee", "out"), steps=[command("cat", pure=True)])
        self.assertEqual(self.lines(), numbers(20000))

    def test_output_with_a_byte_order_mark_is_text(self):
        (self.folder / "wide").write_bytes("Жук\n\ud800\nb".encode("utf-16", "surrogatepass"))
        self.assert_letters(self.drain(command("cat", "wide"), file("out")), "not valid UTF-16LE")
        self.assertEqual(self.lines(), ["Жук", "b"])

    def test_only_a_step_is_at_least_once(self):
        for parts, code in (({"input": command("cat")}, 2), ({"output": command("cat")}, 2), ({"steps": [command("cat")]}, 0)):
            checked = route(self.append([]), file("out"), require=["at_least_once"]) | parts
            done = self.bridge("check", self.write("r.json", json.dumps({"routes": {"r": checked}})))
            self.assertEqual(done.returncode, code, done.stderr)

    def test_a_line_keeps_the_metadata_of_its_message_when_jq_drops_others(self):
        steps = [
            {"metadata": {"set": {"n": "${payload:n}"}}},
            command("jq", "-c", "select(.n % 3 != 0)", pure=True),
            {"transform": {"expression": "[n, meta.n]"}},
        ]
        self.drain(self.append(json.dumps({"n": n}) for n in range(6)), file("out"), steps=steps)
        self.assertEqual(self.lines(), [f'[{n},"{n}"]' for n in (1, 2, 4, 5)])

    def test_a_line_on_which_jq_fails_is_not_taken_for_a_filtered_one(self):
        self.assert_letters(self.through(["9", '"a"', "1"], command("jq", "select(. + 1 > 5)", pure=True)), "status 5: jq: error")

    def test_a_failure_inside_a_pipeline_is_not_taken_for_a_filtered_line(self):
        self.assert_letters(self.through(['"a"', "1"], shell("jq '. + 1' | cat")), "only to standard error")

    def test_a_surplus_line_does_not_hide_a_missing_one(self):
        lines = ["[1]", "[]", "[1,2]", "[3]", "[4,5]", "[]", "[1]", "[3]"]
        for is_pure in (False, True):
            running = self.drain(self.append(lines, f"in{is_pure}"), file(f"out{is_pure}"), steps=[command("jq", ".[]", pure=is_pure)])
            self.assertEqual(self.lines(f"out{is_pure}"), ["1", "3", "1", "3"])
            self.assert_letters(running, "several lines", "several lines")

    def test_a_route_test_waits_for_the_program(self):
        case = {"name": "slow", "input": [{"payload": "a"}], "expect": {"sent": {"output": [{"payload": "b"}]}}}
        document = {"routes": {"r": route(file("in"), file("out"), steps=[shell("sleep 0.1; tr a b")])}, "tests": [case]}
        done = self.bridge("test", self.write("r.json", json.dumps(document)))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_step_runs_on_an_output(self):
        steps = [{"retry": {}}, command("jq", "select(. != 2) + 1")]
        running = self.drain(self.append(["1", "2", '"a"', "3"]), file("out"), steps=steps)
        self.assertEqual((self.lines(), running.ledgers()["r"]["filtered"]), (["2", "4"], 1))
        self.assert_letters(running, "jq: error")

    def test_a_program_that_fails_for_every_line_has_an_outage(self):
        step = shell('read n || exit 0; echo >> runs; [ -e up ] && echo "$n"')
        running = self.host("--drain", r=route(self.append(numbers(3)), file("out"), steps=[step]))
        self.until(lambda: len(self.lines("runs")) > 8)
        self.write("up", "")
        self.assertEqual((running.end(), sorted(self.lines())), (0, numbers(3)), running.text)

    def test_a_program_with_side_effects_runs_only_for_unsettled_messages(self):
        recording = shell('read n; echo "$n" >> runs; case $n in bad*) exit 1; esac; echo "ok $n"')
        lines = ["a", "bad1", "b", "bad2", "bad3", "bad4", "c"]
        self.append(lines)
        for steps in ([recording], [recording | {"when": "$text != 'b'"}], [{"retry": {}}, recording]):
            for options in ({}, {"batch_size": 1}):
                with self.subTest(steps=steps, **options):
                    self.write("runs", "")
                    running = self.drain(file("in"), {"null": {}}, steps=steps, reconnect_interval="10ms", **options)
                    expected = ["a", "c"] if "when" in steps[0] else ["a", "b", "c"]
                    self.assertEqual([line for line in self.lines("runs") if not line.startswith("bad")], expected)
                    self.assertEqual(len(self.dead_letters(running)), 4)

    def test_an_ordered_route_finds_a_bad_message_with_one_of_a_later_batch(self):
        step = shell('read n; echo "$n" >> runs; [ "$n" != bad ] && echo "$n"')
        running = self.through(["a", "bad", "b", "c"], step, batch_size=1, require=["ordered"])
        self.assertEqual((self.lines(), [line for line in self.lines("runs") if line != "bad"]), (["a", "b", "c"], ["a", "b", "c"]))
        self.assert_letters(running, "other messages succeed")

    def test_a_lone_failure_uses_no_attempts(self):
        for name, require in (("any", []), ("ordered", ["ordered"])):
            step = shell(f'read n; echo "$n" >> {name}.runs; [ -e {name}.up ] && echo "$n"')
            definition = route(self.append(["a"], name), file(f"{name}.out"), steps=[step], max_deliveries=1, require=require)
            running = self.host("--drain", r=definition | {"reconnect_interval": "10ms"})
            self.until(lambda name=name, running=running: len(self.lines(f"{name}.runs")) > 4 or running.process.poll() is not None)
            self.write(f"{name}.up", "")
            self.assertEqual((running.end(), self.lines(f"{name}.out")), (0, ["a"]), running.text)

    def test_a_message_that_fails_a_few_times_by_chance_is_no_dead_letter(self):
        step = shell('read n; echo >> "runs.$n"; [ "$n" != unlucky ] || [ $(wc -l < "runs.$n") -gt 3 ] && echo "$n"')
        self.through(["a", "unlucky", "b"], step)
        self.assertCountEqual(self.lines(), ["a", "unlucky", "b"])

    def test_an_outage_after_a_success_uses_no_attempts_and_repeats_nothing(self):
        step = shell('read n; echo "$n" >> runs; [ "$n" = 0 ] || [ -e up ] || exit 1; echo "$n" | tee -a effects')
        running = self.host("--drain", r=route(self.append(numbers(12)), file("out"), steps=[step], max_deliveries=1))
        self.until(lambda: self.lines("runs").count("1") > 7 or running.process.poll() is not None)  # longer than a drain waits at its end
        self.write("up", "")
        self.assertEqual((running.end(), self.lines(), sorted(self.lines("effects"))), (0, numbers(12), sorted(numbers(12))), running.text)

    def test_an_ordered_step_with_keys_finds_bad_messages_with_those_behind_its_batch(self):
        lines = ["a", "bad1", "x", "bad2", "bad3", "x", "x", "x", "b", "x"]
        for number, (keys, size) in enumerate(itertools.product(({"when": "$text != 'x'"}, {"on_error": "drop"}), (1, 100))):
            with self.subTest(keys=keys, batch_size=size):
                step = shell(f'read n; case $n in bad*) exit 1; esac; echo "$n" | tee -a runs{number}') | keys
                source, out = self.append(lines, f"in{number}"), f"out{number}"
                running = self.host(r=route(source, file(out), steps=[step], require=["ordered"], batch_size=size))
                good = [line for line in lines if not line.startswith("bad")]
                self.until(lambda out=out, good=good: self.lines(out) == good)
                self.stop(running)
                self.assertEqual(sorted(self.lines(f"runs{number}")), ["a", "b"] if "when" in keys else sorted(good))
                self.assertEqual(running.ledgers()["r"]["dead_lettered" if "when" in keys else "discarded"], 3)

    def test_a_drain_ends_although_no_message_follows_the_bad_ones(self):
        inputs = {"last": ["a", "bad"], "two": ["a", "bad1", "bad2"], "many": ["a", *(f"bad{n}" for n in range(20)), "b"]}
        ways = {"plain": ({}, {}), "ordered": ({"when": "$text != 'x'"}, {"require": ["ordered"]}), "output": ({}, {})}
        definitions, expected = {}, {}
        for (case, lines), (way, (keys, options)) in itertools.product(inputs.items(), ways.items()):
            name = f"{case}_{way}"
            definitions[name] = route(self.append(lines, f"{name}.in"), file(name), **options)
            step = shell(f'read n; case $n in bad*) exit 1; esac; echo "$n" | tee -a {name}.runs') | keys
            definitions[name]["output" if way == "output" else "input"]["steps"] = [step]
            good = [line for line in lines if not line.startswith("bad")]
            expected[name] = (good, good, len(lines) - len(good))
        running = self.host("--drain", **definitions)
        self.assertEqual(running.end(), 3, running.text)
        ledgers = running.ledgers()
        actual = {name: (self.lines(name), self.lines(f"{name}.runs"), ledgers[name]["dead_lettered"]) for name in expected}
        self.assertEqual(actual, expected)

    def test_on_error_pass_runs_a_failing_program_once(self):
        step = shell('read n; echo "$n" >> runs; [ "$n" != bad ] && echo "ok $n"') | {"on_error": "pass"}
        self.through(["a", "bad", "bad", "b"], step, require=["ordered"])
        self.assertEqual((self.lines(), self.lines("runs")), (["ok a", "bad", "bad", "ok b"], ["a", "bad", "bad", "b"]))

    def test_too_much_output_for_a_message_is_a_dead_letter(self):
        running = self.through(["1", "[2]", f'"{"x" * 200}"', "4"], command("jq", ".", max_message_bytes=100))
        self.assertEqual(self.lines(), ["1", "4"])
        self.assert_letters(running, "several lines", "max_message_bytes")

    def test_a_line_larger_than_both_pipes_passes(self):
        self.through(["x" * 1_000_000], command("cat"))
        self.assertEqual(self.lines(), ["x" * 1_000_000])

    def test_a_message_that_keeps_killing_a_step_is_a_dead_letter(self):
        running = self.through(numbers(3), shell('while read n; do [ "$n" = 1 ] && kill -9 $$; echo "$n"; done'))
        self.assertEqual(self.lines(), ["0", "2"])
        self.assert_letters(running, "signal 9")

    def test_a_wrong_command_fails_the_route_and_no_message(self):
        self.write("script", "touch ran\n").chmod(0o755)
        for step, text in (
            (command("jq", "{", pure=True), "must succeed without input"),
            (command("wc", pure=True), "must print nothing"),
            (command("jq -c ."), "its own item"),
            (command("./script"), "Exec format error"),
        ):
            running = self.through(["1"], step, code=1)
            self.assertIn(text, running.text)
            self.assertIn("failed: input: command: ", running.text)
            self.assertEqual(running.ledgers()["r"]["dead_lettered"], 0)

    def test_a_failed_input_is_restarted_and_its_broken_lines_are_dead_letters(self):
        script = "[ -e ran ] && exec printf last; touch ran; head -c 300000 /dev/zero; printf '\\nfirst\\ncut'; exit 3"
        running = self.drain(shell(script, max_message_bytes=100), file("out"))
        self.assertEqual(self.lines(), ["first", "last"])
        self.assert_letters(running, "max_message_bytes", "incomplete, because sh exited with status 3")

    def test_an_output_refuses_a_payload_of_two_lines(self):
        self.write("in", "a\nb;c\n;")
        self.assert_letters(self.drain(file("in", delimiter=";"), command("tee", "out")), "line feed")
        self.assertEqual(self.lines(), ["c"])

    def test_an_output_that_fails_at_the_end_fails_the_run(self):
        self.assertIn("status 4: disk full", self.send(["1"], shell("cat; echo disk full >&2; exit 4"), code=1).text)

    def test_an_output_that_leaves_lines_unread_fails_the_run(self):
        self.assertIn("unread lines are lost", self.send(["1", "2"], command("dd", "bs=1", "count=1"), code=1).text)

    def test_programs_that_hang_are_ended(self):
        hanging = command("sleep", "600", request_timeout="50ms")
        for parts in ({"output": hanging}, {"steps": [hanging]}):
            running = self.host(r=route(command("yes"), {"null": {}}) | parts)
            self.assertTrue(running.wait_for("within request_timeout"), running.text)
            running.close()

    def test_a_flood_of_the_log_is_cut_and_restarts_the_program(self):
        running = self.drain(shell(f"[ -e ran ] && exec echo calm; touch ran; yes {'noise' * 20} >&2"), file("out"))
        self.assertIn("prints too much", running.text)
        self.assertIn("flooded its log", running.text)
        self.assertEqual(self.lines(), ["calm"])

    def test_a_child_has_its_options_and_no_signal_setting_or_descriptor_of_the_host(self):
        self.assertEqual(self.received(shell('echo "$A"; pwd -P', env={"A": "b c"}, directory="/")), ["b c", "/"])
        self.assertEqual(self.received(command("ls", "/proc/self/fd")), numbers(4))  # the last is the listed directory
        masks = self.received(command("grep", "-E", "^Sig(Blk|Ign)", "/proc/self/status"))
        self.assertEqual([int(line.split()[1], 16) & 0x7FFFFFFF for line in masks], [0, 0])

    def test_no_child_or_grandchild_outlives_the_host(self):
        for ending in ("kill", "terminate"):
            running = self.host(r=route(shell("trap '' TERM HUP; sleep 600 & echo $$ $!; wait"), file(ending)))
            self.until(lambda name=ending: self.lines(name))
            pids = self.lines(ending)[0].split()
            self.assertTrue(all(map(is_alive, pids)))
            getattr(running.process, ending)()
            running.end()
            self.until(lambda family=pids: not any(map(is_alive, family)))

    def test_a_grandchild_does_not_keep_an_input_open(self):
        (pid,) = self.received(shell("sleep 600 & echo $!"))
        self.until(lambda: not is_alive(pid))

    def test_a_uri_runs_no_program(self):
        self.write("in.txt", "1\n")
        uri = "command://?run=touch&run=ran"
        for ends in ((uri, "-"), ("in.txt", uri), (f"file://{self.folder}/in.txt|command?run=touch&run=ran", "-")):
            self.assertIn("a URI cannot run a program", self.bridge("transfer", *ends).stderr)
        self.assertFalse((self.folder / "ran").exists())


if __name__ == "__main__":
    bridge.main()
