"""What a Redis route has in flight: a send window that grows with the round trip, and reads within the byte budget."""

import json

import bridge
import databases
import proxy
import redis
import routes
from routes import file

FIXED_BOUND = 8 + 2


class Limits(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Redis())

    def setUp(self):
        super().setUp()
        self.proxy = self.enterContext(proxy.Proxy())
        self.proxy.target = self.server.port
        self.proxy.round_trip = 0.05

    def route_file(self, **options):
        target = {"redis_streams": {"url": self.server.url(port=self.proxy.port), "stream": self.name}}
        definition = {"input": {"static": "x" * 1000}, "output": target, "batch_size": 1} | options
        return self.write("r.json", json.dumps({"routes": {"r": definition}}))

    def assert_peak_in_flight(self, lowest, highest, path):
        running = self.start("run", path, "--state-dir", "state")
        running.state = "state"
        self.until_state(running)
        samples = []

        def has_peaked():
            status = self.status(running)
            samples.append(status.get("in_flight", 0))
            return status.get("delivered", 0) > 150 and max(samples) >= lowest

        self.until(has_peaked)
        self.stop(running)
        self.assertLessEqual(max(samples), highest)

    def explanation(self, path):
        return json.loads(self.bridge("explain", path, "--json").stdout)["routes"]["r"]

    def test_the_window_grows_to_the_ceiling_that_explain_prints(self):
        path = self.route_file()
        self.assertEqual(self.explanation(path)["max_being_sent"], 32)
        self.assert_peak_in_flight(FIXED_BOUND + 1, 32 + 2, path)

    def test_a_window_that_is_set_stays(self):
        self.assert_peak_in_flight(1, FIXED_BOUND, self.route_file(send_window=8))

    def test_a_ceiling_applies_to_a_window_that_is_set_and_in_an_isolated_route(self):
        self.assert_peak_in_flight(5, 12 + 2, self.route_file(send_window=2, send_window_ceiling=12, isolate=True))

    def test_the_byte_budget_caps_the_growth(self):
        self.assert_peak_in_flight(1, 15 + 2, self.route_file(max_in_flight_bytes=15_000))

    def test_a_useless_ceiling_is_reported(self):
        for options, text in (
            ({"send_window": 30}, "is below send_window, which is 30"),
            ({"concurrency": 4}, "has no effect, because the route's concurrency"),
            ({"output": file("out")}, "has no effect, because the output does not measure"),
        ):
            self.assertIn(
                f"send_window_ceiling: {text}", self.bridge("check", self.route_file(send_window_ceiling=20, **options)).stderr
            )

    def test_a_small_budget_reads_large_entries_one_by_one(self):
        client = self.enterContext(redis.Redis(port=self.server.port))
        for _ in range(40):
            client.xadd(self.name, {"payload": "x" * 100_000})
        client.config_resetstat()
        self.drain(self.server.input(self.name), file("out"), max_in_flight_bytes="256KiB")
        self.assertEqual(len(self.lines()), 40)
        self.assertGreaterEqual(client.info("commandstats")["cmdstat_xreadgroup"]["calls"], 40)


if __name__ == "__main__":
    bridge.main()
