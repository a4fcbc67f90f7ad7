"""The steps log and metric, and the counts of steps in /metrics."""

import json
import subprocess

import bridge
import operations
from operations import TOKEN, copying
from routes import file, route

BY_KIND = {"metric": {"name": "orders_total", "labels": {"kind": "${payload:kind}"}, "max_series": 3, "help": "a \\ b\nc"}}
SIZES = {"metric": {"name": "size", "type": "histogram", "value": "${payload:n}", "buckets": [0.3, 10]}}
LEVEL = {"metric": {"name": "level", "type": "gauge", "value": "${expr:0 - n}"}}


def with_steps(*steps, **options):
    return copying() | {"steps": list(steps)} | options


class Log(operations.Case):
    def logged(self, *steps, **options):
        self.configure({"r": route(file("in", resume=False), file("out"), steps=list(steps), **options)})
        done = self.bridge("run", "routes.json", "--drain", "--log-format", "json")
        self.assert_ended(done)
        events = map(json.loads, done.stderr.splitlines())
        return [(event["level"], event["text"]) for event in events if event.get("endpoint", "").startswith("steps")]

    def test_each_message_is_one_escaped_masked_and_bounded_line(self):
        payloads = [b"same", b"same", b"a\x1b[2J\t\xe2\x80\xa8", b"x" * 1995 + TOKEN.encode() + b"y" * 50000]
        (self.folder / "in").write_bytes(b"\n".join(payloads) + b"\n")
        lines = ["same", "same", "a\\x1b[2J\\t\\u2028", "x" * 1995 + "***yy…"]
        for isolate in (False, True):
            self.assertEqual(self.logged({"log": "${message:payload}"}, isolate=isolate), [("info", line) for line in lines])

    def test_levels_conditions_credentials_and_failed_templates(self):
        self.append(['{"n":1}', '{"n":2,"note":"A\\nB"}', "no JSON"])
        credential = "${metadata:authorization} ${expr:meta.authorization}"
        lines = self.logged(
            {"metadata": {"set": {"authorization": "Bearer abc"}}},
            {"log": {"level": "debug", "message": "hidden"}},
            {"when": "n == 2", "on_error": "pass", "log": {"level": "error", "message": credential}},
            {"log": "<${expr:lower(note)}>"},
        )
        by_level = {level: [text for own, text in lines if own == level] for level, _ in lines}
        self.assertEqual(sum("the line is incomplete" in text for text in by_level.pop("warning")), 1)
        self.assertEqual(by_level, {"error": ["*** ***"], "info": ["<>", "<a\\nb>", "<>"]})
        self.assertEqual(self.lines(), self.lines("in"))

    def test_try_shows_lines_and_updates(self):
        self.configure({"r": with_steps({"log": "order ${payload:kind}"}, BY_KIND)})
        self.write("sample.jsonl", '{"kind":"a"}\n')
        self.assertRegex(self.bridge("try", "routes.json", "sample.jsonl").stdout, r"(?s)order a.*orders_total\{kind=a\} \+ 1")


class Metric(operations.Case):
    def wait_for_metrics(self, expected):
        self.until(lambda: expected.items() <= self.metrics().items())
        text = self.get("/metrics").text
        done = subprocess.run(["promtool", "check", "metrics"], input=text, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def check_values_and_reloads(self, **options):
        kinds = ["a", 'b"\n', TOKEN, "d", "e", "a"]
        self.append(json.dumps({"kind": kind, "n": n}) for kind, n in zip(kinds, [0.25, 10, "NaN", None, 20, 2], strict=True))
        running = self.serve({"r": with_steps(BY_KIND, SIZES, LEVEL, **options)})
        self.wait_for_route(delivered=6)
        self.wait_for_metrics(
            {
                'orders_total{route="r",kind="a"}': 2,
                r'orders_total{route="r",kind="b\"\\n"}': 1,
                'orders_total{route="r",kind="***"}': 1,
                'orders_total{route="r",kind="(other)"}': 2,
                'mqbridge_metric_overflows_total{route="r",metric="orders_total"}': 2,
                'size_bucket{route="r",le="0.3"}': 1,
                'size_bucket{route="r",le="10"}': 3,
                'size_count{route="r"}': 4,
                'size_sum{route="r"}': 32.25,
                'mqbridge_metric_errors_total{route="r",metric="size"}': 2,
                'level{route="r"}': -2,
            }
        )
        running.wait_for("orders_total has reached max_series")
        self.configure({"r": with_steps({"metric": {"name": "size", "type": "gauge", "value": 7}}, BY_KIND, **options)})
        self.reload()
        self.append(['{"kind":"a"}', '{"kind":"f"}'])
        self.wait_for_metrics({'orders_total{route="r",kind="a"}': 3, 'orders_total{route="r",kind="(other)"}': 3, 'size{route="r"}': 7})
        self.assertEqual([name for name in self.metrics() if name.startswith(("level", "size_"))], [])

    def test_values_overflow_and_reloads(self):
        self.check_values_and_reloads()

    def test_an_isolated_route_has_the_same_metrics(self):
        self.check_values_and_reloads(isolate=True)

    def test_workers_and_routes_share_a_metric(self):
        output = {"null": {}, "steps": [{"metric": "seen_total"}]}
        busy = route({"static": {"body": "x", "count": 2000}}, output, concurrency=4, batch_size=10)
        self.serve({"busy": busy, "r": with_steps({"metric": "seen_total"})})
        self.wait_for_metrics({'seen_total{route="busy"}': 2000, 'seen_total{route="r"}': 0})

    def test_bad_options_and_clashes_are_refused(self):
        mistakes = {
            "reserved for the host": "mqbridge_retries_total",
            'the name "a-b" is not valid': "a-b",
            "are reserved": {"name": "a", "labels": {"route": "x"}},
            "a gauge needs a value": {"name": "a", "type": "gauge"},
            "is not a number; write ${payload:total}": {"name": "a", "value": "total"},
            "cannot decrease": {"name": "a", "value": -1},
            "only a histogram": {"name": "a", "buckets": [1]},
            "ascending": SIZES["metric"] | {"buckets": [2, 1]},
            "size is a histogram at r.steps[0]": "size",
            "size_sum clashes with the histogram size": "size_sum",
            "has other labels": "orders_total",
        }
        for text, options in mistakes.items():
            self.configure({"r": with_steps(SIZES, BY_KIND), "s": route(file("b"), file("c"), steps=[{"metric": options}])})
            done = self.bridge("check", "routes.json")
            self.assertIn(text, done.stderr)
            self.assertEqual(done.returncode, 2)

    def test_each_step_and_branch_is_counted(self):
        self.append(json.dumps({"n": n}) for n in (1, 2, 3, 4))
        switch = {"switch": {"when": [{"if": "n == 4", "to": file("large")}], "default": file("out")}}
        self.serve({"r": with_steps({"name": "big", "filter": "n > 1"}, {"when": "n == 2", "transform": "lower(n)"}, output=switch)})
        self.wait_for_metrics(
            {
                'mqbridge_step_received_total{route="r",step="steps[0]",name="big",type="filter"}': 4,
                'mqbridge_step_dropped_total{route="r",step="steps[0]",name="big",type="filter"}': 1,
                'mqbridge_step_skipped_total{route="r",step="steps[1]",name="",type="transform"}': 2,
                'mqbridge_step_failed_total{route="r",step="steps[1]",name="",type="transform"}': 1,
                'mqbridge_step_passed_total{route="r",step="output.switch.default",name="",type="file"}': 1,
            }
        )

    def test_secrets_in_paths_are_masked_and_give_one_series(self):
        self.append([TOKEN, "***"])
        switch = {"switch": {"metadata_key": "key", "cases": {TOKEN: file("a"), "***": file("b")}}}
        self.serve({"r": with_steps({"metadata": {"set": {"key": "${message:payload}"}}}, output=switch)})
        self.wait_for_route(delivered=2)
        for path in ("/metrics", "/routes", "/api/details", "/api/topology"):
            with self.subTest(path):
                self.assertNotIn(TOKEN, self.get(path).text)
        labels = 'route="r",step="output.switch.cases.***",name="",type="file"'
        self.assertEqual(self.get("/metrics").text.count(f"mqbridge_step_passed_total{{{labels}}}"), 1)
        self.wait_for_metrics({f"mqbridge_step_passed_total{{{labels}}}": 2})


if __name__ == "__main__":
    bridge.main()
