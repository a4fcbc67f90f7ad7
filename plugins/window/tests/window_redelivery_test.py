"""`check` warns of a window whose source can redeliver events too late."""

import json

import bridge

NATS = {"url": "nats://127.0.0.1:1", "stream": "s", "subject": "s.all"}
REDIS = {"url": "redis://127.0.0.1:1", "stream": "s"}
SHARED = {"url": "mqtt://127.0.0.1:1", "topic": "$$share/g/t", "client_id": "c"}
FILE = {"file": {"path": "in.jsonl"}}
MERGED = {"fanin": {"endpoints": {"a": {"nats": NATS}, "b": FILE}}}


class Redelivery(bridge.Case):
    def check(self, source, window=None, **options):
        settings = {"size": "5s", "time": "at", "fields": {"n": "count"}, "store": "windows"} | (window or {})
        step = {"window": {name: value for name, value in settings.items() if value is not None}}
        route = {"input": source, "steps": [step], "output": {"file": {"path": "out.jsonl"}}} | options
        return self.bridge("check", "--strict", self.write("routes.json", json.dumps({"routes": {"r": route}})))

    def test_a_queue_whose_delay_exceeds_the_lateness_gets_a_warning(self):
        for source, window, delay in (
            ({"nats": NATS}, {}, "30s"),
            ({"nats": NATS}, {"allowed_lateness": "30s", "on_late": "drop"}, "30s"),
            ({"nats": NATS | {"ack_wait": "5m"}}, {"allowed_lateness": "2m"}, "5m"),
            ({"redis_streams": REDIS}, {"allowed_lateness": "40s"}, "1m"),
        ):
            with self.subTest(source=source, window=window):
                done = self.check(source, window)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertRegex(done.stderr, rf"too low: .* add require: \[ordered\], or set allowed_lateness well above {delay}\n")

    def test_a_queue_among_several_inputs_gets_it_too(self):
        self.assertIn("set allowed_lateness well above 30s", self.check(MERGED).stderr)

    def test_a_queue_whose_delay_is_unknown_gets_none(self):
        done = self.check({"mqtt": SHARED}, {"allowed_lateness": "30s"})
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_route_with_exact_results_gets_none(self):
        for source, window, options in (
            (FILE, {}, {}),
            ({"nats": NATS}, {}, {"require": ["ordered"]}),
            (MERGED, {}, {"require": ["ordered"]}),
            ({"nats": NATS}, {"allowed_lateness": "1m"}, {}),
            ({"nats": NATS | {"ack_wait": "2s"}}, {"allowed_lateness": "10s"}, {}),
            ({"nats": NATS}, {"time": None}, {}),
            ({"nats": NATS}, {"store": None, "in_memory": True}, {"require": ["at_most_once"]}),
        ):
            with self.subTest(source=source, window=window, options=options):
                done = self.check(source, window, **options)
                self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    bridge.main()
