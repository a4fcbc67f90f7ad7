"""Random routes whose steps and outputs fail for a while keep the guarantee that `check` prints for them.

A seed determines one route, its messages and their failures. MQB_SEED repeats one seed, and MQB_LONG runs a thousand.
"""

import collections
import contextlib
import itertools
import json
import os
import pathlib
import random
import re
import sqlite3
import threading
from typing import Any

import bridge
import flaky_child
import routes
import verdict
import web
from endpoint import complete_lines

SEEDS = [int(os.environ["MQB_SEED"])] if "MQB_SEED" in os.environ else range(1000 if routes.LONG else 40)
ROUTES_PER_HOST = 40
MESSAGES = 20
RETRY = {"retry": {"max_attempts": 100, "initial_interval": "2ms", "max_interval": "20ms"}}
VALIDATION = {"transform": {"schema": {"type": "object", "properties": {"quantity": {"type": "integer"}}}}}
Config = dict[str, Any]


class FlakyServer:
    """Fails the request for /SEED/FIELD/NUMBER as often as that message's member FIELD says."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.failures_left: dict[str, int] = {}
        self.accepted: dict[str, list[int]] = collections.defaultdict(list)

    def __call__(self, handler: web.Handler) -> None:
        place, _, number = handler.path.rpartition("/")
        with self.lock:
            left = self.failures_left.get(handler.path, 0)
            if left:
                self.failures_left[handler.path] = left - 1
            else:
                self.accepted[place].append(int(number))
        handler.reply((500, 503)[int(number) % 2] if left else 200, b"1")


class RandomRoute:
    """`readers` return the numbers that each destination has received, in order. A table has only the last one of each key."""

    def __init__(self, seed: int, folder: pathlib.Path, server: FlakyServer, url: str) -> None:
        self.seed, self.server, self.url = seed, server, url
        self.random = random.Random(seed)
        self.folder = folder / str(seed)
        self.folder.mkdir()
        self.messages = [{"n": number, "k": number % verdict.KEYS, "quantity": 1} for number in range(MESSAGES)]
        self.fields = (f"f{number}" for number in itertools.count())
        self.invalid: set[int] = set()
        self.readers: list[Any] = []
        self.table: pathlib.Path | None = None
        self.definition = self.random_definition()
        (self.folder / "in.jsonl").write_text("".join(json.dumps(message) + "\n" for message in self.messages))

    def plan_failures(self) -> str:
        """Returns the member of the messages that says how often a new component fails them."""
        field = next(self.fields)
        for message in self.random.sample(self.messages, self.random.randint(1, 3)):
            message[field] = self.server.failures_left[f"/{self.seed}/{field}/{message['n']}"] = self.random.randint(1, 2)
        return field

    def http(self, field: str) -> Config:
        return {"http": {"url": f"{self.url}/{self.seed}/{field}/${{payload:n}}"}}

    def lookup(self) -> Config:
        source = self.http(self.plan_failures()) | self.random.choice([{}, {}, {"steps": [RETRY]}])
        return {"lookup": {"from": source, "into": "found"}} | self.random.choice([{}, {}, {"when": "n % 5 != 0"}])

    def command(self) -> Config:
        field = self.plan_failures()
        return flaky_child.config(self.folder / field, field) | self.random.choice([{}, {}, {"when": "n % 5 != 0"}])

    def validation(self) -> Config:
        for message in self.random.sample(self.messages, MESSAGES // 4):
            message["quantity"] = "n/a"
            self.invalid.add(message["n"])
        return VALIDATION

    def random_steps(self, fewest: int, most: int, *others: Config) -> list[Config]:
        makers = [self.lookup] * 4 + [self.command, self.validation, self.validation] + [step.copy for step in others]
        return [self.random.choice(makers)() for _ in range(self.random.randint(fewest, most))]

    def file_output(self) -> Config:
        path = self.folder / f"out{len(self.readers)}.jsonl"
        self.readers.append(lambda: [json.loads(line)["n"] for line in complete_lines(path)])
        return {"file": {"path": str(path)}}

    def http_output(self) -> Config:
        field = self.plan_failures()
        self.readers.append(lambda: self.server.accepted[f"/{self.seed}/{field}"])
        return self.http(field)

    def child_output(self) -> Config:
        field = self.plan_failures()
        log = self.folder / field
        self.readers.append(lambda: [attempt.number for attempt in flaky_child.parse(log.read_bytes()) if attempt.has_succeeded])
        return flaky_child.output(log, field, is_in_order=True)

    def table_output(self) -> Config:
        self.table = self.folder / "shop.db"
        with contextlib.closing(sqlite3.connect(self.table)) as database:
            database.execute("CREATE TABLE orders (k INTEGER PRIMARY KEY, n INTEGER, rest TEXT)")
        return {"sqlx": {"url": f"sqlite://{self.table}", "table": "orders", "key": "k", "extra_column": "rest"}}

    def fanout_output(self) -> Config:
        return {"fanout": [self.random.choice([self.file_output, self.table_output])(), self.http_output()]}

    def random_definition(self) -> Config:
        outputs = [self.file_output] * 3 + [self.table_output] * 3 + [self.http_output, self.child_output, self.fanout_output]
        definition = {
            "input": {"file": {"path": str(self.folder / "in.jsonl")}},
            "steps": self.random_steps(1, 2),
            "output": self.random.choice(outputs)() | {"steps": self.random_steps(0, self.random.choice([0, 2]), RETRY, RETRY, RETRY)},
            "batch_size": self.random.choice([1, 3, 8, 512]),
            "reconnect_interval": "100ms",
        }
        by_key = {"order_by": "${payload:k}"}
        definition |= self.random.choice([{}, {}, {}, {}, {"require": ["ordered"]}, {"ordered": False}, by_key])
        definition |= self.random.choice([{}, {}, {"concurrency": 3}])
        rows = [len(list(row)) for is_invalid, row in itertools.groupby(range(MESSAGES), self.invalid.__contains__) if is_invalid]
        return definition | {"dead_letters": {"stop_after": max(rows, default=0) + 1}}

    def last_values(self) -> dict[int, int]:
        with contextlib.closing(sqlite3.connect(self.table)) as database:
            return dict(database.execute("SELECT k, n FROM orders"))


class RandomRoutes(web.Case):
    def test_routes_keep_their_printed_guarantee(self) -> None:
        server = FlakyServer()
        url = self.stub(server).url
        orders = set()
        for first in range(0, len(SEEDS), ROUTES_PER_HOST):
            group = {f"seed{seed}": RandomRoute(seed, self.folder, server, url) for seed in SEEDS[first : first + ROUTES_PER_HOST]}
            definitions = {name: route.definition for name, route in group.items()}
            printed = self.guarantees(definitions)
            running = self.host("--drain", **definitions)
            running.end()
            for name, ledger in running.ledgers().items():
                orders.add(printed[name].rpartition(", ")[2])
                with self.subTest(MQB_SEED=group[name].seed, printed=printed[name], route=json.dumps(definitions[name])):
                    self.verify(group[name], printed[name], ledger)
        if len(SEEDS) > 1:
            self.assertEqual(orders, {"ordered", "ordered by key", "not ordered"})

    def guarantees(self, definitions: dict[str, Config]) -> dict[str, str]:
        result = self.bridge("check", self.write("check.json", json.dumps({"routes": definitions}).replace("$", "$$")))
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return dict(re.findall(r"^(seed\d+): file to \w+, (.*)$", result.stdout, re.MULTILINE))

    def verify(self, route: RandomRoute, printed: str, ledger: Config) -> None:
        valid = [number for number in range(MESSAGES) if number not in route.invalid]
        self.assertRegex(printed, "^(at least|effectively) once, ")
        self.assert_exact(ledger)
        self.assertEqual((ledger["state"], ledger["dead_lettered"]), ("completed", len(route.invalid)), ledger.get("cause"))
        for read in route.readers:
            arrived = read()
            self.assertEqual(sorted(set(arrived)), valid)
            if not printed.endswith("not ordered"):
                late = verdict.overtaken(arrived, verdict.KEYS if printed.endswith("by key") else 1)
                self.assertFalse(late, f"were overtaken in {verdict.ranges(arrived)}")
                self.assertEqual(verdict.last_values(arrived), verdict.last_values(valid), "the last value of each key")
        if route.table and (route.definition.get("ordered", True) or not printed.endswith("not ordered")):
            self.assertEqual(route.last_values(), verdict.last_values(valid), "an old value has replaced a newer one")


if __name__ == "__main__":
    bridge.main()
