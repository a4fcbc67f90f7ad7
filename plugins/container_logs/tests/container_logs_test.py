"""The container_logs step, behind a file input that follows files as Docker and the kubelet write and rotate them."""

import json
import random

import bridge
import web
from routes import file, route

TIME = "2026-01-31T10:00:00.5Z"
PATIENT = {"timeout": "1h"}


def docker(text, ends, stream="stdout", time=TIME, **more):
    return json.dumps({"log": text + "\n" * ends, "stream": stream, "time": time} | more) + "\n"


def cri(text, ends, stream="stdout", time=TIME):
    return f"{time} {stream} {'F' if ends else 'P'} {text}\n"


class ContainerLogs(web.Case):
    def setUp(self):
        super().setUp()
        (self.folder / "logs").mkdir()

    def log(self, *records, name="a.log"):
        with open(self.folder / "logs" / name, "a") as log:
            log.write("".join(records))

    def plan(self, path="logs/*.log*", output=None, steps=(), options=None, **more):
        steps = [{"container_logs": options or {}}, *steps]
        return route({"file": {"path": path}}, output or file("out", format="envelope_text"), steps=steps, **more)

    def drained(self, **how):
        running = self.host_with_files(self.plan(**how), "--drain")
        self.assert_ended(running)
        return running

    def payloads(self):
        return [message["payload"] for message in self.messages()]

    def marked(self):
        return [(message["payload"], "container.partial" in message["metadata"]) for message in self.messages()]

    def until_delivered(self, running, payload):
        self.until(lambda: running.wait_a_moment() and payload in self.payloads())

    def test_the_parts_of_a_line_are_one_message(self):
        self.log('{"log":"{\\"msg\\":\\"ab","stream":"stdout"}\n', '{"log":"cd\\"}\\n","stream":"stdout"}\n')
        self.log(cri('{"msg":"e ', False), cri(' f"}', True), name="b.log")
        ledger = self.drained(steps=[{"transform": "{text: msg}"}]).ledgers()["r"]
        self.assertCountEqual(self.payloads(), ['{"text":"abcd"}', '{"text":"e  f"}'])
        self.assertEqual((ledger["received"], ledger["delivered"]), (4, 4))

    def test_the_wrapper_becomes_metadata(self):
        later = "2026-01-31T11:00:01.000000001+01:00"
        self.log(docker("a\r", False, attrs={"tag": "web"}), docker("", True, time=later), docker("", True))
        self.log(f"{later} stderr F:new b\n", f"{TIME} stdout F\n")
        ledger = self.drained().ledgers()["r"]
        wrappers = [{key: value for key, value in one["metadata"].items() if key.startswith("container.")} for one in self.messages()]
        self.assertEqual((self.payloads(), ledger["filtered"]), (["a", "b"], 2))
        self.assertEqual(json.loads(wrappers[0].pop("container.attrs")), {"tag": "web"})
        expected = [{"container.stream": "stdout", "container.time": TIME}, {"container.stream": "stderr", "container.time": later}]
        self.assertEqual(wrappers, expected)

    def test_files_and_streams_are_joined_separately(self):
        chance = random.Random(9)
        expected = {}
        for name, form in (("a.log", docker), ("b.log", cri), ("c.log", cri)):
            records = {}
            for stream in ("stdout", "stderr"):
                lines = [[f"<{name} {stream} {n}.{k}>" for k in range(chance.choice([1, 1, 2, 9]))] for n in range(300)]
                expected[f"<{name} {stream}"] = ["".join(parts) for parts in lines]
                records[stream] = [form(text, text == parts[-1], stream) for parts in lines for text in parts]
            order = [stream for stream, some in records.items() for _ in some]
            chance.shuffle(order)
            self.log(*(records[stream].pop(0) for stream in order), name=name)
        self.drained(batch_size=7)
        payloads = self.payloads()
        self.assertEqual({start: [line for line in payloads if line.startswith(start)] for start in expected}, expected)

    def test_a_line_does_not_continue_in_another_log(self):
        self.log(cri("a", False))
        self.log(cri("b", True), name="b.log")
        self.drained()
        self.assertCountEqual(self.marked(), [("a", True), ("b", False)])

    def test_a_line_above_the_limit_is_delivered_in_marked_pieces(self):
        self.log(*(cri(text, text == "e") for text in ("aa", "bb", "cc", "dd", "e")), cri("ff", False), cri("gg", True))
        running = self.drained(options={"max_bytes": 4})
        self.assertEqual(self.marked(), [("aabb", True), ("ccdd", True), ("e", True), ("ffgg", False)])
        self.assertEqual(self.counts(running)["container_logs.partial"], 3)

    def test_a_part_whose_end_never_comes_is_delivered_and_acknowledged(self):
        self.log(docker("last ", False), docker("words", False))
        running = self.host_with_files(self.plan(options={"timeout": "100ms"}))
        self.until_delivered(running, "last words")
        self.stop(running)
        self.drained()
        self.assertEqual(self.marked(), [("last words", True)])

    def test_the_rest_of_a_line_that_has_timed_out_is_marked_too(self):
        self.log(cri("early", False))
        running = self.host_with_files(self.plan(options={"timeout": "100ms"}))
        self.until_delivered(running, "early")
        self.log(cri("other file", True), name="b.log")
        self.until_delivered(running, "other file")
        self.log(cri("other stream", True, "stderr"), cri("late", True), cri("next", True))
        self.until_delivered(running, "next")
        self.assertEqual([payload for payload, is_marked in self.marked() if is_marked], ["early", "late"])

    def test_a_drain_delivers_the_open_lines_without_waiting(self):
        self.log(cri("a", False), cri("b", False), cri("c", True, "stderr"))
        self.drained(options=PATIENT)
        self.assertEqual(self.marked(), [("c", False), ("ab", True)])

    def test_a_line_is_joined_across_a_rotation(self):
        for path, rotated in (("logs/a.log", "a.log.1"), ("logs/*.log*", "a.log.20260131-100000")):
            with self.subTest(path):
                self.setUp()
                self.log(cri("a", False), cri("seen", True, "stderr"))
                running = self.host_with_files(self.plan(path, options=PATIENT))
                self.until_delivered(running, "seen")
                (self.folder / "logs/a.log").rename(self.folder / "logs" / rotated)
                self.log(cri("other", True, "stderr"), cri("b", True), cri("end", True))
                self.until_delivered(running, "end")
                self.assertEqual(self.payloads(), ["seen", "other", "ab", "end"])
                self.stop(running)

    def test_a_line_is_joined_across_a_stop_or_a_kill_with_a_rotation(self):
        for end in ("terminate", "kill"):
            with self.subTest(end):
                self.setUp()
                self.log(docker("first", True))
                self.drained(path="logs/a.log")
                self.log(docker("a", False), docker("seen", True, "stderr"))
                running = self.host_with_files(self.plan("logs/a.log", options=PATIENT))
                self.until_delivered(running, "seen")
                getattr(running.process, end)()
                running.end()
                (self.folder / "logs/a.log").rename(self.folder / "logs/a.log.1")
                self.log(docker("b", True))
                self.drained(path="logs/a.log")
                self.assertEqual(self.payloads(), ["first", "seen", "seen", "ab"])

    def test_a_line_is_joined_across_rotations_that_precede_the_start(self):
        for names in (("a.log.2", "a.log.1", "a.log"), ("0.log.20260131-100000", "0.log.20260131-110000", "0.log")):
            with self.subTest(names[0]):
                self.setUp()
                self.log(cri("first", True), cri("a", False), name=names[0])
                self.log(cri("b", True), cri("c", False), name=names[1])
                self.log(cri("d", True), name=names[2])
                self.drained()
                self.assertEqual(self.marked(), [("first", False), ("ab", False), ("cd", False)])

    def test_a_pattern_joins_a_line_across_a_kill_with_a_rotation(self):
        self.log(docker("a", False), docker("seen", True, "stderr"))
        running = self.host_with_files(self.plan(options=PATIENT))
        self.until_delivered(running, "seen")
        running.process.kill()
        running.end()
        (self.folder / "logs/a.log").rename(self.folder / "logs/a.log.1")
        self.log(docker("b", True))
        self.drained()
        self.assertEqual(self.payloads(), ["seen", "seen", "ab"])

    def test_a_restart_does_not_begin_inside_a_line_that_overlaps_an_open_one(self):
        self.log(cri("a", False), cri("x", False, "stderr"), cri("b", True))
        running = self.host_with_files(self.plan(options=PATIENT))
        self.until_delivered(running, "ab")
        running.process.terminate()
        running.end()
        self.log(cri("y", True, "stderr"))
        self.drained()
        self.assertEqual(self.payloads(), ["ab", "ab", "xy"])

    def test_a_line_does_not_continue_in_an_older_file(self):
        self.log(cri("new", False))
        running = self.host_with_files(self.plan(options=PATIENT))
        self.log(cri("seen", True, "stderr"))
        self.until_delivered(running, "seen")
        self.log(cri("old", True, time="2026-01-31T10:00:00.4Z"), name="a.log.2")
        self.until(lambda: len(self.payloads()) == 2)
        self.log(cri("est", True))
        self.until(lambda: len(self.payloads()) == 3)
        self.assertEqual(self.payloads(), ["seen", "old", "newest"])

    def test_a_held_part_does_not_block_a_route_whose_window_is_full(self):
        lines = [f"{n} " + "x" * 1000 for n in range(400)]
        self.log(cri("unended", False, "stderr"), *(cri(line, True) for line in lines))
        self.drained(options={"timeout": "100ms"}, max_in_flight_bytes=64 << 10)
        self.assertEqual([one for one in self.marked() if one != ("unended", True)], [(line, False) for line in lines])
        self.assertEqual(len(self.marked()), len(lines) + 1)

    def test_a_line_does_not_time_out_while_its_end_is_in_the_backlog(self):
        self.log(cri("a", False, "stderr"), *(cri(str(n), True) for n in range(30)), cri("b", True, "stderr"))
        self.drained(steps=[{"delay": {"delay": "30ms"}}], options={"timeout": "100ms"}, batch_size=1)
        self.assertEqual(self.marked()[-1], ("ab", False))

    def test_a_failed_line_is_retried_whole(self):
        self.log(cri("a", False), cri("b", True), cri("c", False))
        running = self.host_with_files(self.plan(output=self.scripted({"answer": "again"}, {"answer": "again"}), options=PATIENT))
        self.until(lambda: running.wait_a_moment() and len(self.sends()) == 3)
        self.log(cri("d", True))
        self.until(lambda: len(self.sends()) == 4)
        self.stop(running)
        self.assertEqual([payload for _, payload in self.sends()], ["ab", "ab", "ab", "cd"])

    def test_max_deliveries_limits_the_attempts_of_a_line(self):
        self.log(cri("a", False), cri("b", True))
        running = self.drained(output=self.scripted(*[{"answer": "again"}] * 9), max_deliveries=2)
        self.assertEqual(([payload for _, payload in self.sends()], len(self.dead_letters(running))), (["ab", "ab"], 2))

    def test_all_parts_of_a_rejected_line_are_dead_letters_that_a_replay_joins(self):
        self.log(cri("not ", False), cri("JSON", True))
        running = self.drained(steps=[{"transform": "{text: msg}"}])
        self.assertEqual(len(self.dead_letters(running)), 2)
        self.write("routes.json", json.dumps({"routes": {"r": self.plan()}}))
        replay = self.bridge("dlq", "replay", "routes.json", "--route", "r", "--state-dir", "state")
        self.assertEqual((replay.returncode, self.payloads()), (0, ["not JSON"]), replay.stderr)

    def test_a_malformed_record_is_a_dead_letter(self):
        rows = {
            "plain text": "neither Docker's JSON record nor a CRI record",
            f"{TIME} stdin F a": "neither stdout nor stderr",
            f"{TIME} stdout X a": "neither P nor F",
            '{"msg":"a"}': 'lacks the string "log"',
            '{"log":"a': "is not",
        }
        self.log(cri("a", False), *(row + "\n" for row in rows), cri("b", True))
        letters = sorted(self.dead_letters(self.drained()), key=lambda letter: letter["id"])
        self.assertEqual(self.payloads(), ["ab"])
        for letter, reason in zip(letters, rows.values(), strict=True):
            self.assertIn(reason, letter["error"])


if __name__ == "__main__":
    bridge.main()
