"""The timer input, on the clock of `mqbridge test` and in live routes."""

import http.server
import json
import os
import pathlib
import random
import re
import threading
from datetime import UTC, datetime, timedelta

import bridge
import resolving
from croniter import croniter

README = pathlib.Path(__file__).resolve().parents[1] / "README.md"
TEST_EXAMPLE = re.findall(r"```yaml\n(.*?)```", README.read_text(), re.S)[-1]
FILE = {"file": {"path": "out", "format": "lines"}}
TIME_AND_ID = "${metadata:timer_scheduled_at} ${message:id}"


def route(timer, output=FILE):
    return {"input": {"timer": timer}, "output": output}


def expecting(messages, **test):
    return {"expect": {"sent": {"output": messages}}} | test


def random_field(rng, first, last):
    low, high = sorted(rng.sample(range(first + 1, last + 1), 2))
    forms = ["*", "*", f"{rng.randint(first, last)}", f"{low}-{high}", f"{low},{high}", f"{low}-{high}/{rng.randint(2, 5)}"]
    return rng.choice(forms)


def random_cron(rng):
    minute = rng.choice([random_field(rng, 0, 59), f"*/{rng.randint(2, 40)}"])
    days = (random_field(rng, 1, 28), random_field(rng, 0, 6))
    day, weekday = rng.choice(
        [days, days, days, ("L", "*"), ("*", f"{rng.randint(0, 6)}#{rng.randint(1, 4)}"), ("*", "mon-fri"), ("*", "5-7")]
    )
    return f"{minute} {random_field(rng, 0, 23)} {day} {random_field(rng, 1, 12)} {weekday}"


class Simulated(bridge.Case):
    def run_tests(self, *cases):
        """Each case is the options of a timer and a test."""
        routes = {f"r{index}": route(timer) for index, (timer, _) in enumerate(cases)}
        tests = [{"name": json.dumps(timer), "route": f"r{index}"} | test for index, (timer, test) in enumerate(cases)]
        return self.bridge("test", self.write("r.json", json.dumps({"routes": routes, "tests": tests})))

    def assert_pass(self, *cases):
        result = self.run_tests(*cases)
        self.assertIn(f"{len(cases)} passed, 0 failed", result.stdout, result.stderr)

    def test_two_requests_around_a_weekend_and_a_clock_change(self):
        result = self.bridge("test", self.write("r.yaml", TEST_EXAMPLE))
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        result = self.bridge("test", self.write("r.yaml", TEST_EXAMPLE.replace("30T04", "30T05")))
        self.assertRegex(result.stdout, r"- 2026-03-30T05:00:00Z\s+\+ 2026-03-30T04:00:00Z")

    def test_skipped_and_repeated_hours(self):
        self.assert_pass(
            *(
                (
                    {"cron": cron, "timezone": "Europe/Berlin"},
                    expecting([{"at": f"{start[:10]}T{time}Z"} for time in times], start=start, until="3h"),
                )
                for cron, start, times in [
                    ("30 2 * * *", "2026-03-29", ["01:00"]),
                    ("0,30 2,3 * * *", "2026-03-29", ["01:00", "01:30"]),
                    ("*/30 2 * * *", "2026-03-29", []),
                    ("30 * * * *", "2026-03-29", ["00:30", "01:30", "02:30"]),
                    ("0,30 2,3 * * *", "2026-10-25", ["00:00", "00:30", "02:00", "02:30"]),
                    ("30 2 * * *", "2026-10-25T01:10Z", []),
                    ("*/30 2 * * *", "2026-10-25", ["00:00", "00:30", "01:00", "01:30"]),
                ]
            )
        )

    def test_seconds_shorthands_and_special_days(self):
        self.assert_pass(
            *(
                ({"cron": cron, "count": 1}, expecting([{"at": time}], start=start, until="10d"))
                for cron, start, time in [
                    ("5/20 * * * * ?", "2026-01-01T00:00:06Z", "2026-01-01T00:00:25Z"),
                    ("@weekly", "2026-01-01", "2026-01-04"),
                    ("0 0 * * 5L", "2026-01-23", "2026-01-30"),
                    ("0 0 29 feb *", "2028-02-28", "2028-02-29"),
                    ("0 0 */2 * SAT-SUN", "2026-01-04", "2026-01-11"),
                ]
            )
        )

    def test_cron_agrees_with_croniter(self):
        rng = random.Random(os.environ.get("MQB_SEED", ""))
        cases = []
        for _ in range(600 if os.environ.get("MQB_LONG") == "1" else 40):
            cron = random_cron(rng)
            times = croniter(cron, datetime(2026, 1, 1, tzinfo=UTC) + timedelta(days=rng.randrange(4000)))
            start = times.get_next(datetime)
            end = start + timedelta(days=35)
            expected = [{"at": time.isoformat()} for time in [start, *(times.get_next(datetime) for _ in range(29))] if time <= end]
            cases.append(({"cron": cron, "count": 30}, expecting(expected, start=start.isoformat(), until="35d")))
        for first in range(0, len(cases), 40):  # a timer wakes in every simulated minute, and each command has a time limit
            self.assert_pass(*cases[first : first + 40])

    def test_a_slow_route_gets_the_latest_tick_or_all(self):
        def ticks(*rows):
            messages = [
                {"at_ms": sent, "metadata": {"timer_scheduled_at": f"2026-01-01T00:00:0{second}Z", "timer_skipped": skipped}}
                for sent, second, skipped in rows
            ]
            return expecting(messages, until="4500ms", mocks={"output": [{"delay": "3500ms", "times": 1}]})

        latest = ticks((3500, 0, 0), (3500, 3, 2), (4000, 4, 0))
        every = ticks(*((3500, second, 0) for second in range(4)), (4000, 4, 0))
        self.assert_pass(
            ({"interval": "1s"}, latest), ({"cron": "* * * * * *"}, latest), ({"interval": "1s", "missed": "all"}, every)
        )

    def test_the_body_is_a_template_on_the_simulated_clock(self):
        self.assert_pass(
            (
                {"interval": "1500ms", "count": 2, "body": "${gen:counter} ${gen:timestamp} ${expr:now()}"},
                expecting([{"payload": "0 1767225600000 2026-01-01T00:00:00Z"}, {"payload": "1 1767225601500 2026-01-01T00:00:01.500Z"}]),
            ),
            ({"interval": "1ms", "count": 1, "body": "${metadata:typo}"}, {"expect": {"dead_letters": [{"error": "typo"}]}}),
        )

    def test_a_json_body_is_escaped(self):
        timer = {"interval": "1ms", "count": 1, "body": '{"b":"${expr:toJson({a:1})}","n":${gen:counter}}'}
        self.assert_pass((timer, expecting([{"payload": {"b": '{"a":1}', "n": 0}}])))

    def test_an_unexpected_tick_is_shown_with_its_time(self):
        result = self.run_tests(({"cron": "30 0 * * *"}, expecting([], until="1h")))
        self.assertIn("+ (at 2026-01-01T00:30:00Z) {}", result.stdout)

    def test_a_test_touches_no_checkpoint_and_can_mock_the_timer(self):
        timer = {"interval": "1ms", "count": 1, "group": "c"}
        self.assert_pass(
            (timer | {"checkpoint_store": f"file://{self.folder}/position.json"}, expecting([{"payload": {}}])),
            (timer | {"checkpoint_store": "redis://127.0.0.1:9"}, expecting([{"payload": "x"}], input=[{"payload": "x"}])),
        )
        self.assertEqual([path.name for path in self.folder.iterdir()], ["r.json"])

    def test_impossible_tests_are_invalid(self):
        result = self.run_tests(
            ({"cron": "@daily"}, expecting([], start="tomorrow")), ({"cron": "@daily"}, expecting([{"at": "2026-02-01"}]))
        )
        self.assertRegex(result.stderr, r"(?s)start: must be a date.*at: is never reached")
        suite = {"routes": {"r": {"input": {"file": {"path": "in.txt"}}, "output": FILE}}, "tests": [expecting([], name="no input")]}
        result = self.bridge("test", self.write("r.yaml", json.dumps(suite)))
        self.assertEqual(result.returncode, 2)
        self.assertIn("input: missing", result.stderr)


class Live(bridge.Case):
    def configure(self, timer, output=FILE):
        return self.write("r.yaml", json.dumps({"routes": {"r": route(timer, output)}}))

    def drain(self, timer, output=FILE):
        """The lines that this run writes."""
        lines = self.write("out", "")
        result = self.bridge("run", self.configure(timer, output), "--drain")
        self.assert_ended(result)
        self.log = result.stderr
        return lines.read_text().splitlines()

    def serve(self, status):
        requests = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                requests.append((self.path, self.headers, datetime.now(UTC)))
                self.send_response(status)
                self.end_headers()
                self.wfile.write(b"rate")

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return {"http": {"url": f"http://127.0.0.1:{server.server_port}/rates", "method": "GET"}}, requests

    def set_checkpoint(self, timer, time):
        return self.bridge("checkpoint", "set", "r", self.configure(timer), "--to", time).returncode

    def test_a_url_is_requested_on_schedule(self):
        endpoint, requests = self.serve(200)
        responses = self.drain(
            {"cron": "* * * * * *", "timezone": "Europe/Berlin", "count": 2}, {"request": {"to": endpoint, "forward_to": FILE}}
        )
        self.assertEqual(responses, ["rate"] * 2)
        self.assertEqual([path for path, _, _ in requests], ["/rates"] * 2)
        for _, headers, arrival in requests:
            self.assertLessEqual(datetime.fromisoformat(headers["timer_scheduled_at"]), arrival)

    def test_a_failed_poll_is_reported(self):
        request = {"to": self.serve(400)[0], "forward_to": FILE}
        self.assertEqual(self.drain({"interval": "1ms"}, {"request": request | {"on_error": "pass"}}), ["{}"])
        self.assertIn("forwarded in place of a response", self.log)
        self.assertEqual(self.drain({"interval": "1ms"}, {"request": request}), [])

    def test_a_drain_sends_what_is_due(self):
        self.assertEqual(self.drain({"interval": "1ms"}), ["{}"])
        self.assertEqual(self.drain({"cron": "0 0 * 2 1#5"}), [])

    def test_only_resume_or_a_store_saves_a_position(self):
        for written, name in (
            ({"interval": "2s"}, None),
            ({"every": "2s", "resume": True}, "r"),
            ({"interval": "2s", "checkpoint_store": f"file://{self.folder}/positions"}, "r"),
        ):
            options = resolving.resolved(self, self.configure(written))["routes"]["r"]["input"]["options"]
            self.assertEqual((options["interval"], options.get("group")), (2000, name))

    def test_a_route_that_resumes_does_not_repeat_its_tick(self):
        timer = {"interval": "1h", "resume": True}
        self.assertEqual(self.drain(timer), ["{}"])
        self.assertIn("no position is saved", self.log)
        self.assertEqual(self.drain(timer), [])
        self.assertIn("resumes after the saved time", self.log)

    def test_a_waiting_timer_stops_cleanly(self):
        lines = self.write("out", "")
        host = self.start("run", self.configure({"interval": "1h"}))
        self.until(lines.read_text)
        host.process.terminate()
        self.assertEqual(host.end(), 0, host.text)
        self.assertEqual(lines.read_text(), "{}\n")

    def test_a_tick_in_flight_survives_a_crash_with_its_id(self):
        endpoint, requests = self.serve(503)
        timer = {"interval": "1h", "group": "c", "body": TIME_AND_ID}
        host = self.start("run", self.configure(timer, endpoint))
        self.until(lambda: requests)
        host.close()
        headers = requests[0][1]
        self.assertEqual(self.drain(timer), [f"{headers['timer_scheduled_at']} {headers['message-id']}"])
        self.assertEqual(self.drain(timer), [])

    def test_ticks_of_a_downtime_are_sent_from_a_store(self):
        timer = {"cron": "@yearly", "group": "c", "checkpoint_store": f"sqlite://{self.folder}/store.db", "body": TIME_AND_ID}
        self.assertEqual(self.set_checkpoint(timer, "2020-02-30T00:00:00Z"), 2)
        self.assertEqual(self.set_checkpoint(timer, "2020-01-01T00:00:00Z"), 0)
        lines = self.drain(timer | {"missed": "all", "count": 2}) + self.drain(timer | {"missed": "all"})
        self.assertIn("catching up on every tick of the current schedule since 2022", self.log)
        times, ids = zip(*map(str.split, lines), strict=True)
        self.assertEqual(list(times), [f"{year}-01-01T00:00:00Z" for year in range(2021, datetime.now(UTC).year + 1)])
        self.assertEqual(len(set(ids)), len(ids))
        self.assertEqual(self.set_checkpoint(timer, "2020-01-01T00:00:00Z"), 0)
        self.assertEqual(self.drain(timer), lines[-1:])
        self.assertIn(f"skipped {len(lines) - 1} tick", self.log)

    def test_routes_that_share_a_checkpoint_file_keep_their_own_ticks(self):
        timer = {"interval": "1h", "group": "c", "checkpoint_store": f"file://{self.folder}/positions"}
        for name in "abab":
            routes = self.write("r.yaml", json.dumps({"routes": {name: route(timer | {"body": name})}}))
            result = self.bridge("run", routes, "--drain", "--state-dir", name)  # in one directory, it would look like a renamed route
            self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual((self.folder / "out").read_text(), "a\nb\n")

    def test_bad_options_fail_check(self):
        for timer, reason in [
            ({}, "set interval or cron"),
            ({"interval": "1ms", "body": "${payload:a}"}, "no payload to read"),
            ({"interval": "1ms", "body": "${expr:a}"}, "no payload to read"),
            ({"cron": "@daily", "interval": "1ms"}, "cannot be combined"),
            ({"interval": "1ms", "timezone": "UTC"}, "requires cron"),
            ({"cron": "@daily", "timezone": "Berlin"}, "Europe/Berlin"),
            ({"cron": "@daily", "checkpoint_store": "file:///c.json", "resume": False}, "requires group"),
            ({"cron": "0 6 * *"}, "found 4"),
            ({"cron": "0 24 * * *"}, 'the hour must be 0 to 23, not "24"'),
            ({"cron": "*/90 * * * *"}, "the step of the minute"),
            ({"cron": "0 22-2 * * *"}, "backwards"),
            ({"cron": "0 0 30 2 *"}, "no date matches"),
            ({"cron": "@every 5s"}, "interval"),
        ]:
            with self.subTest(timer):
                result = self.bridge("check", self.configure(timer))
                self.assertEqual(result.returncode, 2)
                self.assertIn(reason, result.stderr)


class DateWarnings(bridge.Case):
    def configure(self, expression):
        timer = {"interval": "1ms", "count": 3, "missed": "all", "body": '{"at": "2026-03-01T10:00:00.123456Z"}'}
        return self.write("r.yaml", json.dumps({"routes": {"r": route(timer, FILE | {"steps": [{"transform": expression}]})}}))

    def test_a_format_as_the_zone_gets_a_hint_at_load(self):
        result = self.bridge("check", self.configure('d(at, "%d.%m.%Y")'))
        self.assertEqual(result.returncode, 0)
        self.assertRegex(result.stderr, "warning: .*parseDate")

    def test_the_cut_to_milliseconds_is_logged_once(self):
        result = self.bridge("run", self.configure("d(at)"))
        self.assertEqual(result.stderr.count("parseDate(x) keeps nanoseconds"), 1, result.stderr)


if __name__ == "__main__":
    bridge.main()
