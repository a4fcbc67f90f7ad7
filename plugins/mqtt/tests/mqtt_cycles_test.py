"""Two-way bridges: the cycles that `check` finds, and guards that cannot work."""

from typing import Any

import bridge
import mqtt_case
import servers

FORWARDED = "${metadata:mqb.src.topic}"
GUARD = {"steps": [{"echo_guard": {"name": "sites"}}]}
CYCLE = "the routes down, up form a cycle"
BLIND = "passes no metadata to its reader"

Route = dict[str, Any]


def copy(source: str, filters: str | list[str], target: str, topic: str, **options: object) -> Route:
    shared = {name: value for name, value in options.items() if name != "envelope"}
    return {
        "input": {"mqtt": {"url": f"mqtt://{source}", "topic": filters} | shared},
        "output": {"mqtt": {"url": f"mqtt://{target}", "topic": topic} | options},
    }


class Cycles(mqtt_case.Case):
    def warnings(self, **routes: Route) -> str:
        done = self.check_routes(**routes)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def test_cycles_through_forwarded_topics_and_overlapping_filters(self) -> None:
        for up, topic, down, is_cycle in (
            (["a", "b"], FORWARDED, ["b", "c"], True),
            (["a", "b"], "${metadata:mqb.src.mqtt_topic | raw}", "a", True),
            ("a/+/x", FORWARDED, "a/1/#", True),
            ("a/#", FORWARDED, "a", True),
            ("$share/g/a/#", FORWARDED, "$share/h/a/1", True),
            ("$share/g/a", "a", "a", True),
            ("#", "site/${metadata:mqb.src.topic | raw}", "site/a", True),
            (["a", "b"], FORWARDED, ["c", "d"], False),
            ("data/#", FORWARDED, "commands/#", False),
            ("a/+/x", FORWARDED, "a/+/y", False),
            ("a/#", "site/${metadata:mqb.src.topic | raw}", "site/b/#", False),
        ):
            with self.subTest(up=up, topic=topic, down=down):
                warnings = self.warnings(up=copy("site", up, "hub", topic), down=copy("hub", down, "site", FORWARDED))
                self.assertEqual(CYCLE in warnings, is_cycle, warnings)

    def test_a_guard_gets_a_warning_only_if_its_mark_cannot_travel(self) -> None:
        v3 = {"protocol": "v3"}
        enveloped = v3 | {"envelope": True}
        for up, down, count in (({}, {}, 0), (enveloped, enveloped, 0), (v3, v3, 2), (enveloped, {}, 2)):
            with self.subTest(up=up, down=down):
                warnings = self.warnings(up=copy("site", "a", "hub", "a", **up) | GUARD, down=copy("hub", "a", "site", "a", **down) | GUARD)
                self.assertEqual((warnings.count(BLIND), CYCLE in warnings), (count, False), warnings)

    def test_one_direction_of_a_bridge_gets_the_warning_too(self) -> None:
        route = copy("site", "a", "hub", "a", protocol="v3")
        self.assertRegex(self.warnings(up=route | GUARD), BLIND + ".*protocol: v5")
        self.assertNotIn(BLIND, self.warnings(up=route))

    def test_a_route_with_such_a_guard_starts(self) -> None:
        self.server = self.enterContext(servers.Mosquitto())
        address = f"127.0.0.1:{self.server.port}"
        client, messages = self.paho_client("b")
        running = self.start("run", self.routes_file(r=copy(address, "a", address, "b", protocol="v3") | GUARD))
        client.publish("a", "x", 1, retain=True)
        self.assertTrue(running.wait_for(BLIND))
        self.until(lambda: messages)

    def test_files_without_envelopes_carry_no_guard(self) -> None:
        for form, is_blind in (("lines", True), ("envelope", False)):
            route = {side: {"file": {"path": name, "format": form}} for side, name in (("input", "a"), ("output", "b"))}
            back = {"input": route["output"], "output": route["input"]}
            self.assertEqual(BLIND in self.warnings(up=route | GUARD, down=back | GUARD), is_blind)


if __name__ == "__main__":
    bridge.main()
