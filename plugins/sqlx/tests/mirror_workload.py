"""A seeded workload on a shop's tables, for PostgreSQL and MySQL. MySQL's sessions use ANSI_QUOTES."""

import contextlib

import mirror_columns
import psycopg2
import pymysql

CASCADE = "ON UPDATE CASCADE ON DELETE CASCADE"
# The mirror has these tables in advance, with their foreign keys. The route creates all others.
RELATED_TABLES = {
    "customers": "id INT PRIMARY KEY, email VARCHAR(20) NOT NULL UNIQUE",
    "orders": f"id INT PRIMARY KEY, customer INT NOT NULL, FOREIGN KEY (customer) REFERENCES customers (id) {CASCADE}",
    "order-items": f"parent INT, line INT, amount INT, PRIMARY KEY (parent, line), FOREIGN KEY (parent) REFERENCES orders (id) {CASCADE}",
}


def create_related_tables(cursor):
    for name, definition in RELATED_TABLES.items():
        cursor.execute(f'CREATE TABLE "{name}" ({definition})')


def violates_constraint(error):
    duplicate_by_cascade = 1761  # PyMySQL does not classify it
    return isinstance(error, psycopg2.IntegrityError | pymysql.IntegrityError) or error.args[0] == duplicate_by_cascade


class Workload:
    """`tables` maps the name of each table to its columns and their declared types."""

    def __init__(self, server, generator, rows):
        self.server = server
        self.random = generator
        self.rows = rows
        self.tables = {
            "customers": {"id": "INT", "email": "VARCHAR(20)"},
            "orders": {"id": "INT", "customer": "INT"},
            "order-items": {"parent": "INT", "line": "INT", "amount": "INT"},
        }
        self.typed_tables = []

    @contextlib.contextmanager
    def cursor(self):
        with contextlib.closing(self.server.session()) as session:
            cursor = session.cursor()
            cursor.execute(self.random.choice(self.settings))
            yield cursor

    def create(self, cursor, name, columns):
        definitions = ", ".join(f'"{column}" {declared}' for column, declared in columns.items())
        cursor.execute(f'CREATE TABLE "{name}" ({definitions}, PRIMARY KEY ({next(iter(columns))}))')
        self.tables[name] = columns

    def populate(self):
        keys = range(0, 2 * self.rows, 2)
        with self.cursor() as cursor:
            create_related_tables(cursor)
            self.create(cursor, "products", {"sku": "VARCHAR(20)", "stock": "INT"})
            self.create(cursor, "archive", {"id": "INT"})
            rows = {
                "customers": "({0}, 'e{0}')",
                "orders": "({0}, {0})",
                "order-items": "({0}, 1, 0), ({0}, 2, 0)",
                "products": "('a{0}', 0), ('B{0}', 0)",
                "archive": "({0})",
            }
            for name, row in rows.items():
                cursor.execute(f'INSERT INTO "{name}" VALUES {", ".join(map(row.format, keys))}')
        self.add_table(list(self.values))

    def add_table(self, types=None):
        types = types or self.random.sample(list(self.values), 6)
        name = f"Typed {len(self.typed_tables)}"
        with self.cursor() as cursor:
            self.create(cursor, name, {"id": "INT"} | {f"c{number}": declared for number, declared in enumerate(types)})
            cursor.execute(f'INSERT INTO "{name}" VALUES {", ".join(self.typed_row(name, key) for key in range(0, 100, 2))}')
        self.typed_tables.append(name)

    def add_column(self):
        name = self.random.choice(self.typed_tables)
        column = f"Added {len(self.tables[name])}"
        declared, default = self.random.choice([(self.random.choice(list(self.values)), ""), (self.integer, "DEFAULT 42")])
        with self.cursor() as cursor:
            cursor.execute(f'ALTER TABLE "{name}" ADD "{column}" {declared} {default}')
            self.tables[name][column] = declared
            cursor.execute(f'INSERT INTO "{name}" VALUES {self.typed_row(name, -len(self.tables[name]))}')

    def value(self, declared):
        return self.random.choice([*self.values[declared], "NULL"])

    def typed_row(self, name, key):
        types = list(self.tables[name].values())[1:]
        return f"({key}, {', '.join(map(self.value, types))})"

    def typed_statement(self):
        name = self.random.choice(self.typed_tables)
        key, other = self.random.sample(range(100), 2)
        column, declared = self.random.choice(list(self.tables[name].items())[1:])
        statements = [
            f'INSERT INTO "{name}" VALUES {self.typed_row(name, key)}',
            f'UPDATE "{name}" SET "{column}" = {self.value(declared)} WHERE id = {key}',
            f'UPDATE "{name}" SET id = {other} WHERE id = {key}',
            f'DELETE FROM "{name}" WHERE id = {key}',
        ]
        return self.random.choice(statements)

    def shop_statement(self):
        # Half of the keys come from a few at both ends, so that changes meet and rows cross the position of a snapshot.
        keys = range(2 * self.rows)
        key, other = self.random.sample(self.random.choice([keys, [*keys[:8], *keys[-8:]]]), 2)
        statements = [
            f"INSERT INTO customers VALUES ({key}, 'e{other}')",
            f"UPDATE customers SET email = 'e{other}' WHERE id = {key}",
            f"UPDATE customers SET id = {other} WHERE id = {key}",
            f"DELETE FROM customers WHERE id = {key}",
            f"INSERT INTO orders VALUES ({key}, {other})",
            f"UPDATE orders SET id = {other} WHERE id = {key}",
            f"UPDATE orders SET customer = {other} WHERE id = {key}",
            f'INSERT INTO "order-items" VALUES ({key}, {other % 4}, 1)',
            f'UPDATE "order-items" SET amount = amount + 1 WHERE parent BETWEEN {key} AND {key + 9}',
            f"UPDATE products SET sku = 'a{other}' WHERE sku = 'B{key}'",
            f"UPDATE products SET sku = upper(sku), stock = stock + 1 WHERE sku = 'a{key}'",
        ]
        return self.random.choice(statements)

    def run(self, transactions):
        """A statement that violates a constraint is rolled back alone."""
        with self.cursor() as cursor:
            for _ in range(transactions):
                cursor.execute("BEGIN")
                for _ in range(self.random.randint(1, 8)):
                    statement = self.random.choice([self.typed_statement, self.shop_statement])()
                    cursor.execute("SAVEPOINT s")
                    try:
                        cursor.execute(statement)
                    except (psycopg2.Error, pymysql.Error) as error:
                        if not violates_constraint(error):
                            raise
                        cursor.execute("ROLLBACK TO SAVEPOINT s")
                cursor.execute("COMMIT" if self.random.random() < 0.9 else "ROLLBACK")


class PostgresWorkload(Workload):
    values = mirror_columns.POSTGRES
    integer = "integer"
    settings = ("SET timezone = 'Europe/Berlin'", "SET timezone = 'America/St_Johns'; SET intervalstyle = iso_8601")


class MySqlWorkload(Workload):
    values = {declared: values for declared, (_, values) in mirror_columns.MYSQL.items()}  # noqa: RUF012
    integer = "BIGINT"
    settings = ("SET time_zone = '-03:30'", "SET time_zone = '+12:00', sql_mode = 'ANSI,STRICT_ALL_TABLES'")
