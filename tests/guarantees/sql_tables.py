"""The ways to use a table, for the adapters of the SQL databases."""

import json

from endpoint import NO_POSITION, NO_RETENTION, Endpoint, NotApplicable


class Table(Endpoint):
    """A dialect adds `serial`, the type of a generated primary key."""

    data_folder = "private/data"
    holds_behind_failure = True
    columns = "n INT, k INT, text TEXT CHECK (length(text) < 10000)"

    def create(self):
        self.server.sql(f"CREATE TABLE {self.name} (id {self.serial}, {self.columns})")

    def table(self, **options):
        return {"sqlx": {"url": self.server.url(user="bob"), "table": self.name} | self.login() | options}

    def output(self):
        return self.table()

    def write(self, payloads):
        rows = ", ".join("({n}, {k}, '{text}')".format(**json.loads(payload)) for payload in payloads)
        self.server.sql(f"INSERT INTO {self.name} (n, k, text) VALUES {rows}")

    def read(self):
        return [{"n": n, "k": k, "text": text} for n, k, text in self.server.sql(f"SELECT n, k, text FROM {self.name} ORDER BY id")]

    def recreate(self):
        self.server.sql(f"DROP TABLE {self.name}")
        self.create()


class Queue(Table):
    input_row = 'sqlx: {url: "postgres://p/d", table: t, delete_after_read: true}'
    output_row = 'sqlx: {url: "postgres://p/d", table: t}'
    is_main = True
    expire = NO_RETENTION
    restore = NO_POSITION

    def create(self):
        self.server.sql(f"CREATE TABLE {self.name} (id {self.serial}, {self.columns}, locked_until {self.timestamp})")

    def input(self):
        return self.table(delete_after_read=True, lease="3s")


class Cursor(Table):
    input_row = 'sqlx: {url: "postgres://p/d", table: t, cursor_column: id}'
    stops_at_gap = "mqbridge checkpoint"
    expire = NotApplicable("a table has no retention, and a deleted row looks like an unused value of the sequence")

    def input(self):
        return self.table(cursor_column="id")


class UpsertByMessage(Table):
    """Each message has its own row, so that a loss or a duplicate shows."""

    output_row = 'sqlx: {url: "postgres://p/d", table: t, key: id}'
    key = "n"

    def create(self):
        self.server.sql(f"CREATE TABLE {self.name} (id {self.serial}, {self.columns}, UNIQUE ({self.key}))")

    def output(self):
        return self.table(key=self.key)


class UpsertByKey(UpsertByMessage):
    key = "k"
    keeps_last_value_only = True
    has_lane_per_key = True


class Pooled(Table):
    """O05: the output takes turns on one connection with a second route, which commits each row alone."""

    output_row = Queue.output_row

    def create(self):
        super().create()
        self.server.sql(f"CREATE TABLE {self.name}_other (n INT)")
        self.path.write_text('{"n":1}\n' * 300)

    def output(self):
        return self.table(pool_size=1)

    def other_routes(self):
        source = {"file": {"path": str(self.path), "format": "lines", "resume": False}}
        target = self.table(table=self.name + "_other", pool_size=1)
        target["steps"] = [{"limiter": {"messages_per_second": 10}}]  # its requests count towards the limit during an outage
        return {"other": {"input": source, "output": target, "batch_size": 1, "send_window": 1, "reconnect_interval": "300ms"}}
