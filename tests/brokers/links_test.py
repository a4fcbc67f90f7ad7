"""What each plugin declares about its links: whether a loop guard's mark travels, and whether a topic is forwarded."""

import json
from typing import Any

import bridge

Options = dict[str, Any]

GUARD = [{"echo_guard": {"name": "sites"}}]
MANAGER = {"url": "127.0.0.1(1414)", "queue_manager": "QM1", "channel": "APP"}
REDIS = {"url": "redis://127.0.0.1"}
MONGODB = {"url": "mongodb://127.0.0.1", "database": "d"}
ENVELOPE = {"format": "envelope"}

# The type, the option with the name and its pattern, the options of both sides, those of the output, and whether metadata travels.
LINKS: list[tuple[str, str, str, Options, Options, bool]] = [
    ("dir_spool", "path", "spool{}", {}, {}, True),
    ("dir_spool", "path", "spool{}", {"metadata_extension": ""}, {}, False),
    ("ibmmq", "queue", "Q{}", MANAGER, {"target": "jms"}, True),
    ("ibmmq", "queue", "Q{}", MANAGER, {"target": "mq", "properties": False}, False),
    ("messageq", "queue", "Q{}", {}, {}, False),
    ("mongodb", "collection", "c{}", MONGODB, ENVELOPE, True),
    ("mongodb", "collection", "c{}", MONGODB, {}, False),
    ("object_store", "url", "s3://bucket/{}/", ENVELOPE, {}, True),
    ("object_store", "url", "s3://bucket/{}/", {"format": "lines"}, {}, False),
    ("redis_list", "list", "l{}", REDIS, {}, False),
    ("redis_pubsub", "channel", "c{}", REDIS, {}, False),
    ("redis_streams", "stream", "s{}", REDIS, {}, True),
    ("zeromq", "url", "tcp://127.0.0.1:500{}", {"format": "raw_framed"}, {}, True),
    ("zeromq", "url", "tcp://127.0.0.1:500{}", {"format": "plain"}, {}, False),
]


class Links(bridge.Case):
    def warnings(self, kind: str, first: Options, second: Options, output: Options, steps: list[Options]) -> str:
        """Checks one route in each direction."""
        routes = {
            name: {"input": {kind: source}, "steps": steps, "output": {kind: target | output}}
            for name, source, target in (("up", first, second), ("down", second, first))
        }
        done = self.bridge("check", self.write("routes.json", json.dumps({"routes": routes})))
        self.assertEqual(done.returncode, 0, done.stderr)
        return str(done.stderr)

    def test_a_guard_gets_a_warning_only_on_a_link_without_metadata(self) -> None:
        for kind, option, pattern, both, output, has_metadata in LINKS:
            with self.subTest(kind, both=both, output=output):
                first, second = (both | {option: pattern.format(number)} for number in (1, 2))
                warnings = self.warnings(kind, first, second, output, GUARD)
                self.assertEqual(warnings.count("passes no metadata"), 0 if has_metadata else 2, warnings)

    def test_forwarded_topics_form_a_cycle_only_if_they_overlap(self) -> None:
        for kind, option, more, up, down, is_cycle in (
            ("kafka", "topic", {}, "a", "a", True),
            ("kafka", "topic", {}, "a", "b", False),
            ("nats", "subject", {"jetstream": False}, "a.>", "a.b", True),
            ("nats", "subject", {"jetstream": False}, "a.>", "b.>", False),
        ):
            with self.subTest(kind, up=up, down=down):
                site, hub = more | {"url": "127.0.0.1:1", option: up}, more | {"url": "127.0.0.1:2", option: down}
                warnings = self.warnings(kind, site, hub, {option: "${metadata:mqb.src.topic}"}, [])
                self.assertEqual("form a cycle" in warnings, is_cycle, warnings)


if __name__ == "__main__":
    bridge.main()
