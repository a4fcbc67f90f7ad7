"""Reloads while messages flow through real brokers. MQB_LONG=1: 100 reloads, 1,000,000 messages, NATS and Kafka."""

import time

import bridge
import operations
import servers
from operations import copying
from proxy import Proxy
from routes import LONG, file, numbers, route

RELOADS, MESSAGES = (100, 1_000_000) if LONG else (10, 30_000)


class Reloads(operations.Case):
    def test_nothing_is_missing_and_unchanged_routes_keep_their_connections(self):
        first, proxy = self.enterContext(servers.Nats()), self.enterContext(Proxy())
        second = self.enterContext(servers.Kafka()) if LONG else first
        proxy.target = first.port
        source, _ = self.prepare("one", first)
        last_input, last_output = self.prepare("two", second)

        def version(number):
            return {
                "feed": route(copying()["input"], first.output("one", url=first.url(port=proxy.port))),
                "changing": route(source, last_output, batch_size=300 + number),
                "store": route(last_input, file("out")),
            }

        self.configure(version(0))
        host = self.launch("routes.json")
        self.until(lambda: operations.responds(self.port, "/readyz"))
        before, connections, began, busy = operations.routes_at(self.port), proxy.accepted, time.monotonic(), 0
        step = MESSAGES // RELOADS
        for number in range(RELOADS):
            self.append(numbers(step, number * step))
            self.until(lambda sent=number * step: self.route_status("changing")["received"] > sent)
            self.configure(version(number + 1))
            self.assertEqual(self.reload().stdout, "changing: changed\nreloaded; 2 unchanged\n")
            busy += self.route_status("changing")["delivered"] < (number + 1) * step
        self.until(lambda: self.route_status("store")["delivered"] >= MESSAGES and len(set(self.lines())) == MESSAGES)
        after, metrics = operations.routes_at(self.port), self.metrics()
        for name in ("feed", "store"):
            self.assertEqual((after[name]["since"], metrics[f'mqbridge_reconnects_total{{route="{name}"}}']), (before[name]["since"], 0))
        self.assertEqual(proxy.accepted, connections)
        host.terminate()
        self.assertEqual(host.wait(bridge.PATIENCE), 0)
        self.assert_all(self.lines(), numbers(MESSAGES))
        print(f"{RELOADS} reloads ({busy} with a backlog), {MESSAGES} messages, 0 missing, 0 repeated, {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    bridge.main()
