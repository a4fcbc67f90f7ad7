"""A command input that runs its program on a schedule."""

import json

import bridge
from lines_test import command, is_alive, shell
from routes import Case, file, numbers, route


class Schedule(Case):
    def test_each_line_of_each_run_is_a_message(self) -> None:
        source = shell("echo a; echo b", interval="50ms")
        routes = {"r": {"input": source, "output": {"file": {"path": "out", "format": "lines"}}}}
        running = self.start("run", self.write("r.json", json.dumps({"routes": routes})))
        self.until(lambda: len(self.lines()) >= 6)
        self.stop(running)
        self.assertEqual(self.lines()[:6], list("ababab"))

    def test_cron_runs_at_most_once_for_each_tick(self) -> None:
        running = self.host(r=route(command("date", "+%s", cron="* * * * * *", timezone="Europe/Berlin"), file("out")))
        self.until(lambda: len(self.lines()) >= 3)
        self.stop(running)
        self.assertLess(int(self.lines()[0]), int(self.lines()[2]))

    def test_a_run_that_hangs_is_ended_with_its_children_and_the_next_one_follows(self) -> None:
        script = "[ -e ran ] && exec echo next; touch ran; trap '' TERM; sleep 600 & echo $$ $!; printf cut; wait"
        running = self.host(r=route(shell(script, interval="100ms", request_timeout="1s"), file("out")))
        self.until(lambda: "next" in self.lines())
        self.until(lambda: not any(map(is_alive, self.lines()[0].split())))
        self.stop(running)
        self.assertIn("is not repeated: the program did not exit within request_timeout", running.text)
        self.assertEqual(len(self.dead_letters(running)), 1)
        self.assertGreaterEqual(self.counts(running)["skipped_ticks"], 1)

    def test_a_failed_run_waits_for_the_next_tick(self) -> None:
        running = self.host(r=route(shell("echo once; exit 3", interval="1h"), file("out"), reconnect_interval="1ms"))
        self.assertTrue(running.wait_for("is not repeated: sh exited with status 3"), running.text)
        self.until(self.lines)
        self.stop(running)
        self.assertEqual((self.lines(), self.counts(running)), (["once"], {"runs_failed": 1}))

    def test_a_slow_route_does_not_use_up_the_time_limit(self) -> None:
        source = command("seq", "0", "99999", interval="1h", request_timeout="2s")
        self.drain(source, shell("sleep 3; cat >out"))
        self.assertTrue(self.lines() == numbers(100_000))

    def test_a_drain_is_one_run(self) -> None:
        self.assertEqual(self.received(command("echo", "a", cron="0 0 1 1 *")), ["a"])
        self.assertIn("status 3", self.drain(shell("echo b; exit 3", interval="1ms"), file("out"), 1).text)
        self.assertEqual(self.lines(), ["b"])

    def test_check_names_what_cannot_work_or_has_no_effect(self) -> None:
        for source, text in (
            (command("true", request_timeout="2s"), "has no effect on an input that runs without a schedule"),
            (command("true", interval="1ms", protocol=1), "applies only to plain lines"),
            (command("true", interval="1ms", cron="* * * * *"), "cannot be combined"),
            (command("true", timezone="UTC"), "requires cron"),
            (command("true", cron="61 * * * *"), "cron"),
        ):
            result = self.check(source, file("out"), "--strict")
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(text, result.stderr)
        self.assertNotIn("no effect", self.check(command("true", interval="1ms", request_timeout="2s"), file("out")).stderr)


if __name__ == "__main__":
    bridge.main()
