"""A queue in an SQLite table. A row is deleted when the route has acknowledged it."""

import sqlite3
from typing import Any

import mqbridge


class Queue:
    def __init__(self, route_name: str, config: dict[str, Any]) -> None:
        self.db = sqlite3.connect(config["path"])
        self.db.execute("CREATE TABLE IF NOT EXISTS queue (id INTEGER PRIMARY KEY AUTOINCREMENT, body BLOB NOT NULL)")
        self.last_id = 0
        self.pending: list[list[int]] = []  # the row ids of each batch, oldest first

    def receive_batch(self, max_messages: int) -> list[mqbridge.Message]:
        rows = self.db.execute("SELECT id, body FROM queue WHERE id > ? ORDER BY id LIMIT ?", (self.last_id, max_messages)).fetchall()
        if rows:
            self.last_id = rows[-1][0]
            self.pending.append([row_id for row_id, _ in rows])
        return [mqbridge.Message(body) for _, body in rows]

    def commit(self, dispositions: list[str]) -> None:
        with self.db:
            for row_id, disposition in zip(self.pending.pop(0), dispositions, strict=True):
                if disposition == "ack":
                    self.db.execute("DELETE FROM queue WHERE id = ?", (row_id,))

    def send_batch(self, messages: list[mqbridge.Message]) -> None:
        with self.db:
            self.db.executemany("INSERT INTO queue (body) VALUES (?)", [(message.payload,) for message in messages])

    def close(self) -> None:
        self.db.close()


if __name__ == "__main__":
    mqbridge.serve(input=Queue, output=Queue)
