"""memory_limit: the shares of the routes, and that a small share changes no result."""

import json
import os
from unittest import mock

import bridge
import operations
from operations import copying, with_steps
from routes import file, route

KIB = 1 << 10
MIB = 1 << 20
SMALLEST = "34MiB"  # for one route, which gets 256 KiB
NULL = {"null": {}}
JOIN = {"weak_join": {"group_by": "key", "expected_count": 2, "timeout": "1h"}}


def idle(count, **options):
    return {f"idle{number}": route({"memory": {"topic": f"t{number}"}}, NULL, **options) for number in range(count)}


def blocked(**options):
    return route(file("in"), with_steps(NULL, {"delay": {"delay": "1h"}}), **options)


def large_lines(count):
    return [str(number).ljust(50_000, "x") for number in range(count)]


class Shares(operations.Case):
    def explain(self, limit, definitions):
        self.settings = {"memory_limit": limit}
        self.configure(definitions)
        done = self.bridge("explain", "--json", "routes.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return {name: facts["max_bytes"] for name, facts in json.loads(done.stdout)["routes"].items()}, done.stderr

    def test_enabled_routes_get_equal_shares(self):
        shares, warnings = self.explain("512MiB", idle(100) | {"off": blocked(enabled=False)})
        self.assertEqual((shares, warnings), (dict.fromkeys(idle(100), 972 * KIB) | {"off": 64 * MIB}, ""))
        self.assertIn("memory_limit of 512 MiB lowers max_in_flight_bytes from 64 MiB", self.bridge("explain", "routes.json").stdout)
        self.assertEqual(self.explain("8GiB", idle(1)), ({"idle0": 64 * MIB}, ""))

    def test_a_stated_size_comes_first(self):
        definitions = idle(1) | {"busy": blocked(max_in_flight_bytes="20MiB")}
        self.assertEqual(self.explain("118MiB", definitions), ({"idle0": MIB, "busy": 20 * MIB}, ""))
        shares, warnings = self.explain("75MiB", definitions)
        self.assertEqual(shares, {"idle0": 256 * KIB, "busy": 10 * MIB})
        self.assertIn("less than their max_in_flight_bytes; raise it to 115MiB", warnings)

    def test_a_small_limit_names_the_needed_one(self):
        definitions = idle(9) | {"child": blocked(isolate=True)}
        self.assertRegex(self.explain("67MiB", definitions)[1], r"routes.json:1:2: .*memory_limit: .*may exceed it; raise it to 68MiB")
        self.assertEqual(self.explain("68MiB", definitions)[1], "")

    def test_a_join_keeps_its_limit(self):
        shares, warnings = self.explain(SMALLEST, {"r": route(with_steps(file("in"), JOIN), NULL)})
        self.assertGreaterEqual(shares["r"], 64 * MIB)
        self.assertIn('lower max_in_flight_bytes of the route "r"', warnings)

    def test_the_default_follows_the_container(self):
        def limit(*files):
            return json.loads(self.bridge("explain", "--json", "new.yaml", *files).stdout).get("memory_limit")

        self.write("new.yaml", "routes: {r: {input: {memory: {topic: t}}, output: {null: {}}}}")
        self.assertIsNone(limit())
        self.assertIn("has no effect here", self.explain("auto", idle(1))[1])
        self.enterContext(mock.patch.dict(os.environ, MQB_CONTAINER_MEMORY="100MiB"))
        self.assertEqual(limit(), 80 * MIB)
        self.assertEqual(limit(self.write("auto.yaml", "memory_limit: auto")), 80 * MIB)
        self.assertIsNone(limit(self.write("off.yaml", "memory_limit: none")))
        self.assertIn("container's memory, so raise that to 165MiB", self.explain("auto", idle(50))[1])

    def test_invalid_values_are_refused(self):
        for value in (0, -1, "much", "", None, [1], {"size": 1}, "99999999999999999999GiB"):
            self.settings = {"memory_limit": value}
            self.configure(idle(1))
            done = self.bridge("check", "routes.json")
            self.assertEqual(done.returncode, 2, value)
            self.assertIn("routes.json:1:2: memory_limit: must be a size such as 512MiB, auto or none", done.stderr)

    def test_a_route_of_mq_bridge_may_have_the_name(self):
        definition = {"input": {"memory": {"topic": "t"}}, "output": NULL}
        self.assertEqual(self.bridge("check", self.write("bare.json", json.dumps({"memory_limit": definition}))).returncode, 0)


class SmallShare(operations.Case):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, MQB__MEMORY_LIMIT=SMALLEST))

    def test_a_larger_message_passes(self):
        lines = ["first", "x" * 3 * MIB, "y" * MIB, "last"]
        self.drain(self.append(lines), file("out"))
        self.assertTrue(self.lines() == lines)

    def test_an_output_does_not_wait_for_more_than_the_share(self):
        lines = large_lines(60)
        buffer = {"buffer": {"max_messages": 1000, "every": "1h"}}
        self.drain(self.append(lines), with_steps(file("out"), buffer), send_window=1000)
        self.assertTrue(self.lines() == lines)

    def test_transfer_takes_the_limit_from_the_environment(self):
        os.environ["MQB__MEMORY_LIMIT"] = "1MiB"
        self.write("in.jsonl", "{}\n")
        self.assertIn("raise it to 34MiB", self.bridge("transfer", "in.jsonl", "out.jsonl").stderr)
        self.assertEqual(self.lines("out.jsonl"), ["{}"])


class Host(operations.Case):
    def assert_within_share(self, name):
        self.until(lambda: self.route_status(name)["in_flight"] > 0)
        share = self.metrics()[f'mqbridge_in_flight_limit_bytes{{route="{name}"}}']
        self.assertLess(share, MIB)
        self.assertLessEqual((self.route_status(name)["in_flight"] - 1) * 50_000, share)

    def test_blocked_routes_leave_room_for_a_healthy_one(self):
        self.settings["memory_limit"] = "56MiB"
        self.append(large_lines(100))
        self.serve({"local": blocked(), "child": blocked(isolate=True), "r": copying()})
        self.wait_for_route(delivered=100)
        self.assert_within_share("local")
        self.assert_within_share("child")
        self.assertEqual(self.metrics()["mqbridge_memory_limit_bytes"], 56 * MIB)
        self.assertGreater(self.metrics()["mqbridge_resident_memory_bytes"], MIB)

    def test_a_reload_lowers_the_shares_of_running_routes(self):
        self.settings["memory_limit"] = "128MiB"
        definitions = {"local": blocked(), "child": blocked(isolate=True)}
        self.serve(definitions)
        self.until(lambda: self.bridge("status").returncode == 0)
        for name in definitions:
            self.wait_for_route(name, state="running")
            self.assertEqual(self.bridge("pause", name).returncode, 0)  # cancels the receive that has the old share
            self.wait_for_route(name, state="paused")
        self.configure(definitions | idle(1, max_in_flight_bytes="18MiB"))
        done = self.reload()
        self.assertRegex(done.stdout + done.stderr, "mqbridge reload --restart local --restart child")
        self.assertIn("2 unchanged", done.stdout)
        self.append(large_lines(100))
        for name in definitions:
            self.assertEqual(self.bridge("resume", name).returncode, 0)
            self.assert_within_share(name)


if __name__ == "__main__":
    bridge.main()
