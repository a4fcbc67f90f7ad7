"""Three-node clusters as source and as sink: the leader is killed five times, nothing is missing, and messages flow again within 30 s."""

import time

import pymongo

import bridge
import clusters
import routes
from routes import file, numbers, route

MESSAGES, KILLS, RECOVERY = 200_000, 5, 30
# Between two kills. It is more than any input reads ahead, so the route cannot get through it without the cluster.
STRIDE = MESSAGES // (KILLS + 1)


class Case(routes.Case):
    def cluster(self, kind):
        self.server = self.enterContext(kind())
        return self.server

    def leader(self):
        found = []
        self.until(lambda: found.append(self.server.leader(self.name)) or found[-1])
        return found[-1]


class Failover(Case):
    def advance(self, running, progress, wanted):
        """Returns the longest time without progress."""
        last, since, longest = progress(), time.monotonic(), 0
        while last < wanted:
            running.wait_a_moment()
            time.sleep(0.05)
            if (now := progress()) > last:
                last, since = now, time.monotonic()
            longest = max(longest, time.monotonic() - since)
            if longest >= RECOVERY:
                self.fail(f"no progress for {RECOVERY} s\n{running.text}{self.server.report()}")
        return longest

    def survive(self, what, source, target, progress):
        running = self.host(r=route(source | {"steps": [{"limiter": {"messages_per_second": 5000}}]}, target, batch_size=100))
        longest = 0
        for kill in range(KILLS):
            leader = self.leader()
            self.assertEqual(self.bridge("resume", "r", "--state-dir", running.state).returncode if kill else 0, 0)
            self.advance(running, progress, progress() + 2000)
            self.assertLess(progress(), MESSAGES - STRIDE // 2)
            leader.stop("kill")
            longest = max(longest, self.advance(running, progress, (kill + 1) * STRIDE))
            self.assertEqual(self.bridge("pause", "r", "--state-dir", running.state).returncode, 0)
            leader.start()
        self.bridge("resume", "r", "--state-dir", running.state)
        self.advance(running, progress, MESSAGES)
        running.close()
        print(f"\n{what}: the longest stall was {longest:.1f} s", flush=True)

    def distinct_lines(self):
        """A function that counts them in the file `out`."""
        seen, rest = set(), [b""]
        out = self.enterContext(open(self.write("out", ""), "rb"))

        def count():
            *whole, rest[0] = (rest[0] + out.read()).split(b"\n")
            seen.update(whole)
            return len(seen)

        return count

    def run_both_ways(self, kind):
        """The second half reads what the first has written, so a message that either loses is missing at the end."""
        self.cluster(kind)
        source, target = self.prepare()
        lines = [f"{n:099}" for n in range(MESSAGES)]
        self.survive(
            f"file -> {self.server.type}",
            self.append(lines),
            target,
            lambda: sum(int(one.read_text() or 0) for one in self.folder.glob("in*.offset")) // 100,
        )
        self.survive(f"{self.server.type} -> file", source, file("out"), self.distinct_lines())
        got = self.lines()
        print(f"{len(set(lines) - set(got))} of {MESSAGES} missing, {len(got) - MESSAGES} repeated", flush=True)
        self.assert_all(got, lines, most_repeats=MESSAGES // 2)

    def test_kafka(self):
        self.run_both_ways(clusters.Kafka)

    def test_nats(self):
        self.run_both_ways(clusters.Nats)

    def test_amqp(self):
        self.run_both_ways(clusters.Rabbit)

    def test_mongodb(self):
        self.run_both_ways(clusters.MongoDb)


class Members(Case):
    def test_nats_other_members_are_found_and_an_offline_stream_is_waited_for(self):
        nodes = self.cluster(clusters.Nats).nodes
        _, target = self.prepare()
        running = self.until_state(self.host(r=route(self.server.input(self.name, url=nodes[0].url()), file("out"))))
        self.leader()
        with nodes[0].down():
            self.send(numbers(3), target)
            self.until(lambda: running.wait_a_moment() and len(set(self.lines())) == 3)
        self.leader()
        single = self.server.output("single", stream_replicas=1)
        self.send(["x"], single)
        (holder,) = (node for node in nodes if list(node.folder.glob("data/jetstream/*/streams/single")))
        with holder.down():
            waiting = self.host("--drain", r=route(self.server.input("single"), file("single")))
            self.assertTrue(waiting.wait_for("offline"))
        self.assertEqual((waiting.end(), self.lines("single")), (0, ["x"]), waiting.text)

    def test_mongodb_a_lagging_secondary_hides_no_document(self):
        cluster = self.cluster(clusters.MongoDb)
        primary, url = self.leader(), cluster.url() + "&readPreference=secondary&w=1"
        collection = self.enterContext(pymongo.MongoClient(url)).d[self.name]
        self.drain(cluster.input(self.name), None)  # creates the index, which a paused secondary would hold up
        collection.with_options(write_concern=pymongo.WriteConcern(3)).insert_one({"_id": 0})
        for node in set(cluster.nodes) - {primary}:
            self.enterContext(pymongo.MongoClient(node.url())).admin.command("configureFailPoint", "rsSyncApplyStop", mode="alwaysOn")
        time.sleep(2)  # the batch that a secondary is waiting for is still applied
        collection.insert_many({"_id": n} for n in range(1, 6))
        for mode in ("snapshot", "delete"):
            self.assertEqual(len(self.received(cluster.input(self.name, url=url, consume=mode))), 6)


if __name__ == "__main__":
    bridge.PATIENCE *= 2
    bridge.main()
