"""Hosts of one deployment share their exclusive routes, and follow the same pauses. MQB_LONG=1 uses 30 routes."""

import json

import bridge
import deployment
from routes import LONG, file, numbers, route

IDLE = route({"memory": {"topic": "t"}}, {"null": {}})


def shares(hosts):
    return sorted(sum(one["state"] == "running" for one in host.routes().values()) for host in hosts)


class Fleet(deployment.Case):
    def command(self, *words, code=0):
        done = self.bridge(*words, *self.state_options)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def registered_states(self):
        hosts = json.loads(self.command("status", "--json"))["hosts"]
        return sorted(host["routes"]["r"]["state"] for host in hosts.values())

    def wait_for_state(self, state, *hosts):
        self.until(lambda: all(host.status().get("state") == state for host in hosts))

    def shut_down(self, host):
        host.process.terminate()
        self.assertEqual(host.process.wait(bridge.PATIENCE), 0)

    def test_shares_become_even_when_hosts_join_and_return(self):
        self.use_etcd(lease_seconds=30)  # no lease expires, so any repeated row is due to a handover
        share = 10 if LONG else 2
        names = [f"r{n}" for n in range(3 * share)]
        self.postgres.sql(f"CREATE TABLE {self.name} (id bigint PRIMARY KEY)")
        rows = []

        def add_host(host):
            sources = {name: self.postgres.table(self.name, cursor_column="id", group=name) for name in names}
            return self.add_host(host, {name: route(sources[name], file(f"{name}.{host}"), exclusive=True) for name in names})

        def has_shares_under_load(expected):
            rows.append(len(rows) + 1)
            self.postgres.sql(f"INSERT INTO {self.name} VALUES ({rows[-1]})")
            return shares(hosts) == expected

        def delivered(name):
            return sorted(json.loads(line)["id"] for line in self.lines(*(f"{name}.{host.name}" for host in hosts)))

        hosts = [add_host("a")]
        self.until(lambda: has_shares_under_load([3 * share]))
        hosts += [add_host("b"), add_host("c")]
        self.until(lambda: has_shares_under_load([share] * 3))
        self.shut_down(hosts[0])
        self.destroy(hosts[0])
        self.until(lambda: sum(shares(hosts)) == len(names))
        self.restart(hosts[0])
        self.until(lambda: has_shares_under_load([share] * 3))
        self.until(lambda: all(rows[-1] in delivered(name) for name in names))
        self.assertEqual({name: delivered(name) for name in names}, dict.fromkeys(names, rows))

    def test_a_pause_on_a_standby_reaches_the_holder_and_outlasts_it(self):
        self.use_etcd(lease_seconds=30)
        definitions = {"r": IDLE | {"exclusive": True}}
        first = self.add_host("a", definitions)
        self.wait_for_state("running", first)
        second = self.add_host("b", definitions)
        self.until(lambda: self.registered_states() == ["running", "standby"])
        self.assertEqual(self.bridge("pause", "r", "--state-dir", "b.state").returncode, 0)
        self.wait_for_state("paused", first)
        self.shut_down(first)
        self.until(lambda: self.registered_states() == ["paused"])
        self.assertIn(b"r", self.stored()["fences"])
        self.assertRegex(self.command("status"), r"(?s)running hosts: 1\nr: paused until it is resumed\n.*\nr +paused +paused")
        self.assertIn('no running host has the route "other"', self.command("pause", "other", code=1))
        self.assertIn('no running host has the route "o*"', self.command("pause", "o*", code=1))
        self.assertRegex(self.command("resume", "r*"), r"^r: resuming in deployment")
        self.wait_for_state("running", second)

    def test_a_pause_needs_no_host_and_holds_every_replica(self):
        self.assertIn("which has no running host, so neither name was checked", self.command("pause", "r"))
        for name in "ab":
            self.append(numbers(3), f"{name}.in")
        hosts = [self.add_host(name, {"r": route(file(f"{name}.in"), file(name)), "idle": IDLE}) for name in "ab"]
        self.wait_for_state("paused", *hosts)
        self.assertEqual([host.status()["received"] for host in hosts], [0, 0])
        self.assertEqual(self.bridge("resume", "r", "a.json").returncode, 0)
        self.until(lambda: self.lines("a", "b") == numbers(3) * 2)

    def test_a_host_that_restarts_in_an_outage_keeps_the_pauses(self):
        self.command("pause", "r")
        self.append(["a"])
        host = self.add_host("a", {"r": route(file("in", resume=False), file("out")), "free": IDLE})
        self.wait_for_state("paused", host)
        self.until((self.folder / "a.state/pauses").exists)
        self.shut_down(host)
        with self.postgres.down():
            self.restart(host)
            self.until(lambda: host.status("free").get("state") == "running")
            self.wait_for_state("paused", host)
            self.assertEqual(self.lines(), [])
        self.command("resume", "r")
        self.until(lambda: self.lines() == ["a"] and not self.lines("a.state/pauses"))

    def test_a_route_that_starts_in_an_outage_is_fenced(self):
        self.use_etcd(lease_seconds=60)
        names = ("r", "isolated")
        definitions = {name: route(file("in", resume=False), file(name, max_message_bytes=5), exclusive=True) for name in names}
        definitions["isolated"]["isolate"] = True
        self.append(["a"])
        with self.postgres.down():
            host = self.add_host("a", definitions)
            self.until(lambda: self.lines(*names) == ["a", "a"])
        self.until(lambda: len(self.stored().get("fences", {})) == 2)
        self.append(["stored by the holder"])
        self.until(lambda: all(host.status(name).get("dead_lettered") == 1 for name in names))
        fences = f"deployment = '{self.deployment}' AND table_name = 'fences'"
        self.postgres.sql(f"UPDATE mqb_state SET version = 1, entry_value = '0' WHERE {fences}")  # as a successor would
        self.append(["left to the successor"])
        for name in names:
            self.until(lambda name=name: host.status(name).get("state") == "paused")
        self.assertEqual(len(self.stored()["letters"]), 2)
        self.assertEqual(self.lines(*names), ["a", "a"])

    def test_a_killed_host_gets_its_share_back(self):
        self.use_etcd()
        self.postgres.sql(f"CREATE TABLE {self.name} (id bigint PRIMARY KEY)")
        sources = {name: self.postgres.table(self.name, cursor_column="id", group=name) for name in "rs"}
        definitions = {name: route(source, {"null": {}}, exclusive=True) for name, source in sources.items()}
        hosts = [self.add_host(name, definitions) for name in "ab"]
        self.until(lambda: shares(hosts) == [1, 1])
        self.destroy(hosts[0])
        self.until(lambda: shares(hosts) == [0, 2])
        self.restart(hosts[0])
        self.until(lambda: shares(hosts) == [1, 1])


if __name__ == "__main__":
    bridge.main()
