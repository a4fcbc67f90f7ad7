"""After seeded writes and migrations, a second writer and a restore, each row that only the target had is in its table or saved."""

import contextlib
import copy
import json
import os
import random

import bridge
import databases
import maintenance_workload
import mirror_maintenance_test
import mirror_test
import restored_sources
import routes
from mirror_verify_test import Database

SEEDS = [int(seed) for seed in os.environ.get("MQB_SEEDS", "").split()] or range(20 if routes.LONG else 2)
EVENTS = ("dump", "files", "dump", "files", "gap", "new table")
FOREIGN_KEYS = range(100_000, 100_005)


class Restores(mirror_maintenance_test.Mirror):
    def work(self, step, count):
        with contextlib.closing(self.source.session()) as session:
            self.workload.cursor = session.cursor()
            for _ in range(count):
                step()

    def write_rows(self):
        self.workload.run("BEGIN")
        self.workload.write()
        self.workload.run("COMMIT")

    def drain(self, may_fail=False):
        self.start_bridge("--drain")
        code = self.running.end()
        if not (may_fail and code == 1):
            self.assertEqual(code, bridge.drain_code(self.running.text))

    def drop_slots(self):
        if self.source.is_postgres:
            self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
            self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")

    def add_second_writer(self, is_route):
        for table in ["keyless", "events", *self.workload.migrated]:
            self.target.sql(self.workload.insertion(table, FOREIGN_KEYS))
        if not is_route:
            return self.target.sql(self.workload.insertion("parents", FOREIGN_KEYS))
        rows = self.write(f"rows{self.seed}.jsonl", "".join(f'{{"id": {key}}}\n' for key in FOREIGN_KEYS))
        self.configure(loader={"input": {"file": {"path": str(rows)}}, "output": {"sqlx": {"url": self.target.url(), "table": "parents"}}})
        return self.drain()

    def configure(self, **others):
        capture = {"url": self.source.url()}
        source = {"postgres_cdc": capture | {"tables": []}} if self.source.is_postgres else {"mysql_cdc": capture}
        target = {"sqlx": {"url": self.target.url(), "table": "${metadata:cdc.table}", "mirror": True, "create": True}}
        route = {"input": source, "output": target, "batch_size": 25, "reconnect_interval": "100ms"}
        path = self.write("mirror.json", json.dumps({"routes": {"r": route} | others}))
        self.arguments = [path, "--state-dir", f"state{self.seed}"]

    def go_back(self, backup, layout):
        if isinstance(backup, restored_sources.Dump):
            self.drop_slots()
        backup.restore()
        if self.workload.random.random() < 0.5:
            self.drop_slots()  # as after pg_basebackup
        self.workload.tables, self.workload.migrated, self.workload.partitions = layout

    def make_history(self, event):
        """Returns the rows that only the target has after the event."""
        workload = self.workload
        self.work(workload.populate, 1)
        self.drain()
        self.work(workload.transaction, 3)
        self.drain()
        backup = restored_sources.FileCopy(self.source, self.folder) if event == "files" else restored_sources.Dump(self.source)
        layout = copy.deepcopy((workload.tables, workload.migrated, workload.partitions))
        self.work(workload.transaction, 4)
        self.drain()
        self.add_second_writer(is_route=workload.random.random() < 0.5)
        workload.history.append(event)
        if event in ("dump", "files"):
            self.go_back(backup, layout)
        own_rows = restored_sources.rows_only_in_target(self.source, self.target)
        if event == "new table":
            self.work(lambda: workload.replace_table(workload.migrated[0]), 1)
        if event == "gap":
            self.work(self.write_rows, 1)
            self.drop_slots() if self.source.is_postgres else self.source.server.purge_logs(self.until)
        return own_rows

    def run_seed(self):
        generator = random.Random(self.seed)
        self.workload = maintenance_workload.Maintenance(None, self.source.is_postgres, generator)
        self.configure()
        own_rows = self.make_history(EVENTS[self.seed % len(EVENTS)])
        for _ in range(3):
            self.work(self.write_rows, 2)
            self.start_bridge()
            self.running.wait_for("snapshot|continues")
            self.work(self.write_rows, generator.randrange(1, 20))
            self.running.close()
        self.drain(may_fail=True)  # a table may be set aside
        self.work(self.write_rows, 4)
        self.drain(may_fail=True)
        self.assertEqual(restored_sources.lost_rows(self.target, own_rows), {})
        self.verify(0, "--repair", "--allow-mass-delete")
        self.assertEqual(self.differences(), {})
        self.assertEqual(restored_sources.lost_rows(self.target, own_rows), {})

    def run_seeds(self, source_type):
        for self.seed in SEEDS:  # noqa: B020
            name = f"{self.name}_{self.seed}"
            self.source = Database(source_type, name, is_target=False)
            target_type = random.Random(self.seed).choice([mirror_test.Postgres, mirror_test.MySql, databases.Sqlite])
            is_sqlite = target_type is databases.Sqlite
            self.target = self.enterContext(target_type()) if is_sqlite else Database(target_type, name, is_target=True)
            with self.subTest(MQB_SEEDS=self.seed), self.noted_history():
                self.run_seed()
            self.drop_slots()
            self.source.server.sql(f"DROP DATABASE {name}")

    def test_postgres(self):
        self.run_seeds(restored_sources.Postgres)

    def test_mysql(self):
        self.run_seeds(restored_sources.MySql)


if __name__ == "__main__":
    bridge.main()
