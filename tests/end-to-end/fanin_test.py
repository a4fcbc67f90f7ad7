"""Several inputs for one route."""

import contextlib
import http.client
import json

import bridge
import databases
import routes
import servers
from routes import file, numbers, route


def fanin(**endpoints: object) -> dict[str, object]:
    return {"fanin": {"endpoints": endpoints}}


class Fanin(routes.Case):
    def test_each_input_keeps_its_order_and_its_position(self) -> None:
        first, second = numbers(500), numbers(500, 500)
        source = fanin(a=self.append(first, "a"), b=self.append(second, "b"))
        self.assert_delivered(self.drain(source, file("out"), batch_size=7).ledgers()["r"], 1000)
        self.assertEqual(sorted(self.lines(), key=lambda line: line in second), first + second)
        self.append(["new"], "b")
        self.assertEqual(self.received(source), ["new"])

    def test_a_listener_and_a_file_are_read_together(self) -> None:
        port = servers.free_port()
        source = fanin(web={"http": {"url": f"127.0.0.1:{port}"}}, log=self.append([]))
        running = self.until_state(self.host(r=route(source, file("out"))))
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=bridge.PATIENCE)) as client:
            client.request("POST", "/", b"posted")
            self.assertIn(client.getresponse().status, (200, 202))
        self.append(["appended"])
        self.until(lambda: self.lines() == ["posted", "appended"])
        self.stop(running)
        self.assert_delivered(running.ledgers()["r"], 2, "stopped")

    def test_a_stop_sends_nothing_past_a_failed_message_of_a_durable_input(self) -> None:
        self.assert_stop_keeps_order(fanin(log=self.append(["first", "second"]), live={"memory": {"topic": "t"}}))

    def test_a_stop_keeps_the_order_of_a_durable_input_in_a_sequence(self) -> None:
        self.assert_stop_keeps_order({"sequence": {"endpoints": [self.append(["first", "second"]), {"memory": {"topic": "t"}}]}})

    def assert_stop_keeps_order(self, source: dict[str, object]) -> None:
        target = self.scripted({"answer": "again", "not_before_ms": 600_000})
        target["scripted"]["ordered"] = True
        running = self.host(r=route(source, target, batch_size=1, send_window=1, concurrency=1, require=["ordered"]))
        self.until(lambda: self.status(running).get("received") == 2)
        self.assertEqual(self.bridge("pause", "r", "--state-dir", running.state).returncode, 0)
        self.until_state(running, "paused")
        running.process.terminate()
        running.end()
        self.assertEqual([payload for _, payload in self.sends()], ["first"])

    def test_a_kill_loses_nothing(self) -> None:
        source = fanin(a=self.append(numbers(300), "a"), b=self.append(numbers(300, 300), "b"))
        slow = file("out") | {"steps": [{"delay": {"delay": "20ms"}}]}
        running = self.host(r=route(source, slow, batch_size=3))
        self.until(lambda: len(self.lines()) > 10)
        running.process.kill()
        running.end()
        self.assertEqual(set(self.lines() + self.received(source)), set(numbers(600)))

    def test_a_default_position_survives_the_removal_of_another_input(self) -> None:
        for run, names in enumerate(("ab", "b")):
            self.append([f'"a{run}"'], "a.jsonl")
            self.append([f'"b{run}"'], "b.jsonl")
            source = fanin(**{name: {"file": {"path": f"{name}.jsonl"}} for name in names})
            definition = {"input": source, "output": {"file": {"path": "out.jsonl"}}}
            self.write("routes.json", json.dumps({"routes": {"r": definition}}))
            running = self.start("run", "routes.json", "--drain", "--state-dir", "state")
            self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(sorted(self.lines("out.jsonl")), ['"a0"', '"b0"', '"b1"'])

    def test_a_route_test_mocks_each_input(self) -> None:
        self.write("r.yaml", json.dumps({"routes": {"r": route(fanin(a=file("a"), b=file("b")), file("out"))}}))
        messages = [{"payload": "1", "from": f"input.fanin.endpoints.{name}"} for name in "ab"]
        case = {"name": "t", "input": messages, "expect": {"sent": {"output": [{"payload": "1"}] * 2}}}
        self.write("r.test.yaml", json.dumps({"tests": [case]}))
        self.assertIn("1 passed, 0 failed", self.bridge("test", "r.yaml").stdout)

    def test_errors_show_how_to_write_it(self) -> None:
        for source, text in (([file("a"), file("b")], "fanin: {endpoints: {NAME:"), (fanin(), "needs 1 to 64 inputs")):
            done = self.check(source, file("out"))
            self.assertEqual(done.returncode, 2)
            self.assertIn(text, done.stderr)


class Brokers(routes.Case):
    def setUp(self) -> None:
        super().setUp()
        self.redis = self.enterContext(databases.Redis())
        subscription, self.subject = self.prepare(server=self.enterContext(servers.Nats()))
        self.source = fanin(stream=self.redis.input(self.name), subject=subscription)

    def add_entries(self, payloads: list[str]) -> None:
        for payload in payloads:
            self.redis.command("XADD", self.name, "*", "payload", payload)

    def pending_entries(self) -> int:
        (group,) = self.redis.command("XINFO GROUPS", self.name)
        return int(group["pending"])

    def until_arrived(self, count: int) -> None:
        self.until(lambda: set(self.lines()) == set(numbers(count)))

    def test_one_broker_is_read_while_the_other_is_down(self) -> None:
        running = self.until_state(self.host(r=route(self.source, file("out"), shutdown_timeout="40s")))
        with self.redis.down():
            self.until_state(running, "reconnecting")
            self.send(numbers(50), self.subject)
            self.until_arrived(50)
        self.add_entries(numbers(50, 50))
        self.until_arrived(100)
        self.until_state(running)
        self.stop(running)
        self.assertEqual(self.pending_entries(), 0)

    def test_a_stop_during_an_outage_loses_nothing(self) -> None:
        definition = route(self.source, file("out"), shutdown_timeout="40s")
        running = self.until_state(self.host(r=definition))
        with self.redis.down():
            self.until_state(running, "reconnecting")
            self.send(numbers(50), self.subject)
            self.until_arrived(50)
            self.stop(running)
        self.assertNotIn("were not recorded", running.text)
        self.add_entries(numbers(50, 50))
        self.send(numbers(50, 100), self.subject)
        running = self.host(r=definition)
        self.until_arrived(150)
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
