"""Each database and cloud endpoint as sink and as source, while the bridge is killed and the server restarts: nothing is missing."""

import os
import random
import re
import unittest

import bridge
import databases
import routes
from routes import LONG, WITHOUT_OPERATION, file, route

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
MESSAGES, KILLS, RESTARTS = (200_000, 50, 5) if LONG else (4000, 3, 1)
BATCH = 100 if LONG else 20
only_long = unittest.skipUnless(LONG, "runs with MQB_LONG=1; tests/guarantees has the short form")


class Chaos(routes.Case):
    messages = MESSAGES

    def setUp(self):
        super().setUp()
        self.random, self.seen, self.counted = random.Random(SEED), [], 0

    def acknowledged(self):
        return sum(int(one.read_text()) for one in self.folder.glob("in*.offset")) * self.messages // (self.folder / "in").stat().st_size

    def written(self):
        """The number of distinct messages in the file `out`."""
        with open(self.folder / "out", "a+b") as out:
            out.seek(self.counted)
            more = out.read().rpartition(b"\n")[0]
        self.counted += len(more)
        self.seen += map(int, re.findall(rb'"n":(\d+)', more))
        return len(set(self.seen))

    def suffer(self, source, target, progress):
        """Runs the route through all faults, at a pace that leaves work for each. Every other restart is a crash."""
        faults = [None] * KILLS + [["kill"] * (n % 2 == 0) for n in range(RESTARTS * self.server.has_socket)]
        self.random.shuffle(faults)
        paced = route(
            source | {"steps": [{"limiter": {"messages_per_second": self.messages // (30 if LONG else 3)}}]}, target, batch_size=BATCH
        )
        running = self.host(r=paced)
        for fault in faults:
            wanted = min(progress() + self.random.randrange(1, self.messages // len(faults) // 2), self.messages)
            self.until(lambda host=running, count=wanted: host.wait_a_moment() and progress() >= count)
            if LONG:  # a short run has too few messages to guarantee it on a busy machine
                self.assertLess(progress(), self.messages, "the fault would hit an idle bridge")
            if fault is None:
                running.close()
                running = self.host(r=paced)
            else:
                self.server.stop(*fault)
                self.server.start()
        running.close()
        self.finish(source, target)

    def finish(self, source, target):
        self.assertEqual(self.dead_letters(self.drain(source, target)), [])

    def count(self, what):
        distinct = self.written()
        missing = len(set(range(self.messages)) - set(self.seen))
        print(f"\n{what}, MQB_SEED={SEED}: {missing} of {self.messages} missing, {len(self.seen) - distinct} repeated", flush=True)
        self.assertEqual((missing, distinct), (0, self.messages))
        self.write("out", "")
        self.seen, self.counted = [], 0

    def both_ways(self, kind, ends=lambda server, name: (server.input(name), server.output(name))):
        self.server = self.enterContext(kind())
        lines = self.append(f'{{"n":{n},"text":"{n:080}"}}' for n in range(self.messages))
        source, target = ends(self.server, self.name)
        self.suffer(lines, target, self.acknowledged)
        self.finish(source, file("out"))
        self.count(f"file -> {self.id().split('.')[-1]}")
        source, target = ends(self.server, self.name + "2")
        self.drain(file("in"), target)
        self.suffer(source, file("out"), self.written)
        self.count(f"{self.id().split('.')[-1]} -> file")


@only_long
class Sqlx(Chaos):
    def test_postgres_queue(self):
        self.both_ways(databases.Postgres)

    def test_mariadb_queue(self):
        self.both_ways(databases.MariaDb)

    def test_sqlite_queue(self):
        self.both_ways(databases.Sqlite)

    def test_sled(self):
        self.both_ways(databases.Sled)

    def test_postgres_copy_and_cursor(self):
        def ends(server, name):
            server.sql(f"CREATE TABLE {name} (id BIGSERIAL PRIMARY KEY, n INT, text TEXT)")
            return server.table(name, cursor_column="id"), server.table(name, bulk_copy=True)

        self.both_ways(databases.Postgres, ends)


class Capture(Chaos):
    def test_postgres_cdc_into_an_upsert(self):
        """Each change has its own n. The first ones are a snapshot; the others insert, update, change keys and come with deletes."""
        self.server = server = self.enterContext(databases.Postgres())
        large = "(SELECT string_agg(md5(g::text), '') FROM generate_series(1, 300) g)"
        existing = self.messages // 500
        server.sql(
            "CREATE TABLE source (id INT PRIMARY KEY, n INT, large TEXT); CREATE TABLE mirror (LIKE source INCLUDING ALL)",
            f"INSERT INTO source SELECT n, n, {large} FROM generate_series(0, {existing - 1}) n; CREATE PUBLICATION p FOR TABLE source",
        )
        source = {"postgres_cdc": {"url": server.url(), "publication": "p"}}
        target = {"fanout": [server.table("mirror", key="id"), file("out") | {"steps": [WITHOUT_OPERATION]}]}
        self.finish(source, target)
        server.sql(
            f"""DO $$ DECLARE k INT; BEGIN
              SET synchronous_commit = off; PERFORM setseed({self.random.random()});
              FOR i IN {existing}..{self.messages - 1} LOOP
                k := floor(random() * {existing * 20});
                IF i % 10 = 0 THEN DELETE FROM source WHERE id = k + 1; END IF;
                UPDATE source SET n = i, id = CASE WHEN i % 10 = 0 THEN k + 1 ELSE k END WHERE id = k;
                IF NOT FOUND THEN INSERT INTO source VALUES (k, i, CASE WHEN i % 9 = 0 THEN {large} END); END IF;
                IF random() < 0.1 THEN COMMIT; END IF;
              END LOOP; END $$""",
            "CHECKPOINT",
        )
        self.suffer(source, target, self.written)
        self.count("postgres_cdc -> upsert and file")
        self.assertEqual(server.sql("(TABLE source EXCEPT TABLE mirror) UNION ALL (TABLE mirror EXCEPT TABLE source) LIMIT 3"), [])


@only_long
class Others(Chaos):
    def test_redis_streams(self):
        self.both_ways(databases.Redis)

    def test_object_store(self):
        self.both_ways(databases.Minio)


@only_long
class Sqs(Chaos):
    messages = MESSAGES // 10

    def test_aws(self):
        """moto slows down with the depth of a queue, so the sink and the source run side by side. It keeps nothing over a restart."""
        self.server = self.enterContext(databases.Moto())
        queue, fed = self.server.output(self.name, concurrency=2), []
        both = [route(self.append([]), queue), route(queue, file("out"))]
        hosts = [self.host(r=one) for one in both]

        def has_written(count):
            """Keeps the sink 150 messages ahead of the source."""
            more = range(len(fed), min(self.written() + 150, self.messages))
            fed.extend(more)
            self.append(f'{{"n":{n}}}' for n in more)
            return all(host.wait_a_moment() for host in hosts) and self.written() >= min(count, self.messages)

        for victim in self.random.sample([0, 1] * KILLS, 2 * KILLS):
            wanted = self.written() + self.random.randrange(1, self.messages // KILLS // 2)
            self.until(lambda count=wanted: has_written(count))
            self.assertLess(len(fed), self.messages, "the kill would hit an idle bridge")
            hosts[victim].close()
            hosts[victim] = self.host(r=both[victim])
        while self.written() < self.messages:  # in steps, because moto can need more than one time limit for the rest
            wanted = self.written() + 1000
            self.until(lambda count=wanted: has_written(count))
        for host in hosts:
            host.close()
        self.finish(queue, file("out"))
        self.count("file -> aws -> file")


if __name__ == "__main__":
    bridge.PATIENCE *= 10 if LONG else 1
    bridge.main()
