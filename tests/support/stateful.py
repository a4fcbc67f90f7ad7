"""stateful: routes with a store, and what holds of every store that outlives its host."""
import json

import bridge
from routes import file, route

MORTAL = ("--plugin", bridge.BUILD / "tests/stateful/libmqb_mortal.so")


def through(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def once(store, **more):
    return {"deduplication": {"store": store, "ttl": "1h", "key": "${message:payload}"} | more}


def counted(store, **more):
    return {"aggregate": {"store": store, "key": "${payload:k}", "into": "s", "fields": {"n": "count"}} | more}


def keyed(count, keys):
    return [f'{{"k":{n % keys}}}' for n in range(count)]


def counts(lines):
    return [(row["k"], row["s"]["n"]) for row in map(json.loads, lines)]


class Lasting:
    """For a routes.Case with `store`, a URL."""

    def test_keys_outlive_the_host_whatever_their_size(self):
        large = "x" * 1_000_000
        first, second = ["a", "ä\0", large + "1", "a", large + "1"], [large + "2", "ä\0", "ä", large + "1", "a"]
        self.assertEqual(self.received(through(self.append(first), once(self.store))), first[:3])
        self.assertEqual(self.received(through(self.append(second), once(self.store))), [large + "2", "ä"])

    def test_each_route_has_keys_of_its_own(self):
        self.append("aba")
        running = self.host("--drain", **{name: route(through(file("in"), once(self.store)), file(f"out{n}")) for n, name in enumerate("rR")})
        self.assertEqual((running.end(), self.lines("out0", "out1")), (0, list("abab")), running.text)

    def test_states_outlive_the_host_and_a_change_of_fields(self):
        self.assertEqual(counts(self.received(through(self.append(keyed(3, 2)), counted(self.store)))), [(0, 1), (1, 1), (0, 2)])
        self.assertEqual(counts(self.received(through(self.append(keyed(3, 2)), counted(self.store, read_only=True)))), [(0, 3), (1, 2), (0, 3)])
        changed = counted(self.store, fields={"seen": "count", "top": "max(k)"})
        self.assertEqual(self.received(through(self.append(['{"k":1}']), changed)), ['{"k":1,"s":{"seen":2,"top":1.0}}'])

    def test_a_sequence_goes_on_at_its_checkpoint(self):
        self.append("a", "old"), self.append("b", "new")
        both = {"endpoints": [file("old"), file("new")], "group": "c", "checkpoint_store": self.store}
        self.assertEqual([self.received({"sequence": both}) for _ in range(2)], [["a", "b"], ["b"]])
        self.assertIn("use a different group", self.drain({"sequence": both | {"endpoints": [file("old")]}}, None, code=1).text)


class Shared(Lasting):
    def two_hosts(self, step, *inputs):
        """Both run before either gets a message."""
        hosts = [self.until_state(self.host(r=route(through(self.append([], f"in{n}"), step), file(f"out{n}"), batch_size=50))) for n in (0, 1)]
        for n, lines in enumerate(inputs):
            self.append(lines, f"in{n}")
        for running, lines in zip(hosts, inputs):
            self.until(lambda: (now := self.status(running))["delivered"] + now["duplicate"] == len(lines))
            self.stop(running)
        return self.lines("out0", "out1")

    def test_C099_two_hosts_deliver_each_key_once(self):
        keys = [str(n) for n in range(3000)]
        self.assert_all(self.two_hosts(once(self.store), keys, sorted(keys, key=lambda key: (int(key) // 50, -int(key)))), keys)

    def test_two_hosts_lose_no_update(self):
        got = counts(self.two_hosts(counted(self.store), keyed(3000, 5), keyed(3000, 5)))
        self.assertEqual(sorted(got), [(key, n) for key in range(5) for n in range(1, 1201)])

    def test_C099_a_lease_lasts_as_long_as_its_host_and_then_the_other_one_delivers(self):
        self.append("a")
        first = self.host(r=route(through(file("in"), once(self.store)), self.scripted({"answer": "never"})))
        self.until(self.sends)
        second = self.host(r=route(through(file("in"), once(self.store)), file("out")),
                           clock=route(file("in"), through(file("later"), {"delay": {"delay": "6s"}})))
        self.until(lambda: self.lines("later"))
        self.assertEqual((self.lines(), self.status(second)["in_flight"]), ([], 1))
        first.close()
        self.until(lambda: self.lines() == ["a"])
