"""A step that fails some messages, in routes with default options."""

import contextlib
import json
import sqlite3
from typing import Any

import bridge
import flaky_child
import web
from routes import route

SOURCE = {"file": {"path": "in.jsonl"}}
FILE = {"file": {"path": "out.jsonl"}}


class FailingStep(web.Case):
    def fill(self, messages: list[dict[str, Any]]) -> None:
        self.write("in.jsonl", "".join(json.dumps(message) + "\n" for message in messages))

    def lookup(self, failures: int, status: int = 503, **options: object) -> dict[str, Any]:
        """It fails the first requests for the message 1."""

        def answer(handler: web.Handler) -> None:
            attempts = sum(seen.target == "/1" for seen in self.server.requests)
            handler.reply(status if handler.path == "/1" and attempts <= failures else 200, b"1")

        self.server = self.stub(answer)
        return {"lookup": {"from": {"http": {"url": self.server.url + "/${payload:n}"} | options}, "into": "customer"}}

    def delivered(self) -> list[int]:
        return [message["n"] for message in self.messages("out.jsonl")]

    def query(self, statement: str) -> list[Any]:
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            return database.execute(statement).fetchall()

    def test_an_old_value_does_not_replace_a_newer_one(self) -> None:
        self.fill([{"n": 1, "id": 7, "state": "new"}, {"n": 2, "id": 7, "state": "paid"}])
        self.query("CREATE TABLE orders (id INTEGER PRIMARY KEY, n, state, customer)")
        self.drain(SOURCE, {"sqlx": {"url": "sqlite://shop.db", "table": "orders", "key": "id"}}, steps=[self.lookup(1)])
        self.assertEqual(self.query("SELECT id, state FROM orders"), [(7, "paid")])

    def test_later_messages_wait_also_in_an_isolated_route(self) -> None:
        self.fill([{"n": number} for number in range(10)])
        self.drain(SOURCE, FILE, steps=[self.lookup(2)], isolate=True)
        self.assertEqual(self.delivered(), list(range(10)))

    def test_later_messages_pass_if_the_route_declines_order(self) -> None:
        self.fill([{"n": number} for number in range(3)])
        self.host(r=route(SOURCE, FILE, steps=[self.lookup(1_000_000)], ordered=False))
        self.until(lambda: self.delivered() == [0, 2])

    def test_max_deliveries_gives_up_a_message_that_holds_the_others(self) -> None:
        self.fill([{"n": number} for number in range(3)])
        running = self.drain(SOURCE, FILE, steps=[self.lookup(1_000_000, 409, retry_statuses=[409])], max_deliveries=3)
        self.assertEqual(self.delivered(), [0, 2])
        self.assertEqual([(letter["class"], letter["attempts"]) for letter in self.dead_letters(running)], [("max_deliveries", 3)])
        self.assertEqual(sum(seen.target == "/1" for seen in self.server.requests), 3)

    def test_a_message_that_fails_alone_in_its_batch_is_not_taken_for_an_outage(self) -> None:
        self.fill([{"n": number} for number in range(6)])
        running = self.drain(SOURCE, FILE, steps=[self.lookup(1_000_000, 503)], max_deliveries=2, batch_size=1)
        self.assertEqual((self.delivered(), len(self.dead_letters(running))), ([0, 2, 3, 4, 5], 1))
        self.assertEqual([seen.target for seen in self.server.requests if seen.target != "/1"], ["/0", "/2", "/3", "/4", "/5"])

    def test_a_program_runs_once_for_the_messages_behind_a_retried_one(self) -> None:
        self.fill([{"n": number, "failures": 2 * (number in (1, 4))} for number in range(8)])
        self.drain(SOURCE, FILE, steps=[flaky_child.config("attempts", "failures")])
        successes = [attempt.number for attempt in flaky_child.parse((self.folder / "attempts").read_bytes()) if attempt.has_succeeded]
        self.assertEqual((self.delivered(), sorted(successes)), (list(range(8)), list(range(8))))

    def test_scattered_bad_records_do_not_count_as_a_row(self) -> None:
        self.write("in.csv", "id,qty\n" + "".join(f"{number},{'n/a' if number % 4 == 0 else 1}\n" for number in range(8000)))
        source = {"file": {"path": "in.csv", "csv": {"types": {"qty": "integer"}}}}
        running = self.drain(source, {"sqlx": {"url": "sqlite://shop.db", "table": "t", "create": True}})
        self.assertEqual((self.query("SELECT count(*) FROM t"), running.ledgers()["r"]["dead_lettered"]), ([(6000,)], 2000))


if __name__ == "__main__":
    bridge.main()
