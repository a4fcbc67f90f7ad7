"""A mirror ends equal after seeded writes, migrations and kills; after damage to the target, it needs `verify --repair`."""

import contextlib
import json
import os
import random

import bridge
import maintenance_workload
import mirror_test
import psycopg2
import pymysql
import routes

SEEDS = [int(seed) for seed in os.environ.get("MQB_SEEDS", "").split()] or range(30 if routes.LONG else 2)


def empty(server):
    if server.dialect == "postgres":
        server.sql("DROP SCHEMA public CASCADE", "CREATE SCHEMA public")
    else:
        server.sql("DROP DATABASE mqb", "CREATE DATABASE mqb")


class Mirror(routes.Case):
    def start_bridge(self, *options):
        self.running = self.start("run", *self.arguments, *options)
        self.runs.append(self.running)

    def differences(self):
        return maintenance_workload.differences(self.source, self.target, self.workload.tables)

    def verify(self, code, *options):
        done = self.bridge("verify", *self.arguments, *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)

    @contextlib.contextmanager
    def noted_history(self):
        self.runs = []
        try:
            yield
        except Exception as error:
            error.add_note("\n".join([*self.workload.history, *(running.text for running in self.runs)]))
            raise
        finally:
            for running in self.runs:
                running.close()


class Maintenance(Mirror):
    def catch_up(self):
        def has_arrived():
            self.running.wait_a_moment()
            with contextlib.suppress(psycopg2.errors.UndefinedTable, pymysql.ProgrammingError):
                return self.target.sql(f"SELECT 1 FROM beats WHERE id = {beat}")

        beat = len(self.workload.history)
        self.workload.run(f"INSERT INTO beats VALUES ({beat})")
        self.until(has_arrived)

    def interrupt(self):
        self.running.close()
        self.workload.history.append("killed")
        self.workload.transaction()
        self.start_bridge()

    def maintain(self, generator, has_damage):
        self.workload.populate()
        self.workload.run("CREATE TABLE beats (id INT PRIMARY KEY)")
        self.start_bridge()
        self.catch_up()
        for _ in range(12):
            self.workload.transaction()
            if generator.random() < 0.4:
                self.catch_up()
            if generator.random() < 0.25:
                self.interrupt()
            if has_damage and generator.random() < 0.4:
                self.workload.damage(self.target)
        self.running.close()
        self.start_bridge("--drain")
        code = self.running.end()
        if has_damage:
            self.workload.damage(self.target)
            self.verify(3 if self.differences() else 0)
            self.verify(0, "--repair", "--allow-mass-delete")
        else:
            self.assertEqual(code, bridge.drain_code(self.running.text))
        self.assertEqual(self.differences(), {})

    def run_seed(self, seed, cursor):
        is_postgres = self.source.dialect == "postgres"
        generator = random.Random(seed)
        self.workload = maintenance_workload.Maintenance(cursor, is_postgres, generator)
        source = {"postgres_cdc": {"url": self.source.url(), "tables": []}} if is_postgres else self.source.capture()
        target = self.target.table("${metadata:cdc.table}", mirror=True, create=True)
        route = {"input": source, "output": target, "require": ["ordered"], "batch_size": 25, "reconnect_interval": "100ms"}
        path = self.write("mirror.json", json.dumps({"routes": {f"r{seed}": route}}))
        self.arguments = [path, "--state-dir", f"state{seed}"]
        with self.noted_history():
            self.maintain(generator, has_damage=seed % 2 == 1)

    def run_seeds(self, source_type):
        self.source = self.enterContext(source_type())
        targets = [self.enterContext(mirror_test.Postgres()), self.enterContext(mirror_test.MySql())]
        for seed in SEEDS:
            self.target = targets[seed // 2 % 2]
            empty(self.source)
            empty(self.target)
            if self.source.dialect == "postgres":
                self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")
            with self.subTest(MQB_SEEDS=seed), contextlib.closing(self.source.session()) as session:
                self.run_seed(seed, session.cursor())

    def test_postgres(self):
        self.run_seeds(mirror_test.Postgres)

    def test_mysql(self):
        self.run_seeds(mirror_test.MySql)


if __name__ == "__main__":
    bridge.main()
