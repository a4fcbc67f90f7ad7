"""`kill -9` of either end of a ZeroMQ socket, in turn."""
import random

import bridge
from routes import LONG, file, route
from zeromq_test import Case


class Chaos(Case):
    def kill_both(self, source, target):
        """How many are missing."""
        count, kills = (200_000, 50) if LONG else (10_000, 4)
        ends = [route(source, file("out")), route(self.append(f"{n:099}" for n in range(count)) | {"steps": [{"limiter": {"messages_per_second": 10000}}]}, target, batch_size=100)]
        hosts, out = [self.host(r=one) for one in ends], self.write("out", "")
        for n in range(kills):
            size = 100 * count * (n + random.random()) // kills // 2
            self.until(lambda: out.stat().st_size >= size)
            hosts[n % 2].close()
            hosts[n % 2] = self.host(r=ends[n % 2])
        self.until_state(hosts[0]), hosts[1].close()
        self.drain(self.append([count]), target)
        self.until(lambda: str(count) in self.lines())
        self.stop(hosts[0])
        got = list(map(int, self.lines()))
        print(f"\n{target['zeromq']['socket_type']}, {kills} kills: {count + 1 - len(set(got))} of {count} missing, {len(got) - len(set(got))} repeated", flush=True)
        self.assertLessEqual(set(got), set(range(count + 1)))
        return count + 1 - len(set(got))

    def test_with_ack_nothing_is_missing(self):
        self.assertEqual(self.kill_both(self.at("router", bind=True, ack=True), self.at("dealer", ack=True)), 0)

    def test_without_ack_it_goes_on_and_nothing_is_torn(self):
        self.kill_both(self.at("pull", bind=True), self.at("push"))


if __name__ == "__main__":
    bridge.main()
