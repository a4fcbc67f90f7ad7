"""Samples that need no server other than a stub for HTTP. Each class is named after the plugin that wrote them."""

import json
import os
import re
import struct
import subprocess
import urllib.parse
import uuid

import bridge
import samples
import web
from routes import file
from samples import HERE, fnv1a, fnv1a_64, group, through, whole


def round_time(path):
    """The archive does not keep nanoseconds."""
    os.utime(path, (0, int(path.stat().st_mtime)))


def journal_block(record):
    """One record in the format of plugins/file/whole/journal.hpp."""
    magic, records = int.from_bytes(b"mqbjrnl1", "little"), struct.pack("<Q", len(record)) + record
    whole = len(records) // 8 * 8
    words = magic
    for (word,) in struct.iter_unpack("<Q", records[:whole]):
        words = (words ^ word) * 0x9E3779B97F4A7C15 % 2**64
        words = (words << 29 | words >> 35) % 2**64
    return struct.pack("<QQQ", len(records), len(records) ^ magic, words ^ fnv1a_64(records[whole:])) + records


def follow_unpacked_file(journal, path):
    """Gives the journal's last record the inode and the creation time of the unpacked file."""
    record = journal.read_bytes().rpartition(b"\0")[2]
    assert journal.read_bytes().endswith(journal_block(record))
    created = int(subprocess.check_output(["stat", "--format=%.9W", path], env={"LC_ALL": "C"}).replace(b".", b""))
    key = [b"%d" % number for number in (path.stat().st_ino, created or path.stat().st_dev)]
    journal.write_bytes(journal.read_bytes().replace(journal_block(record), journal_block(b" ".join(key + record.split()[2:]))))


class Host(samples.Case):
    def test_dead_letters(self):
        messages = [
            {"message_id": "01900000-0000-7000-8000-000000000001", "payload": '{"name":"Zoë"}', "metadata": {"tenant": "€"}},
            {"message_id": "01900000-0000-7000-8000-000000000002", "payload_base64": "AP/+gA==", "metadata": {"tenant": "b"}},
        ]

        def shown():
            return [self.query("dlq", "show", *words) for words in ([1], [1, "--original"], [2])]

        def write():
            self.finish(self.feed(*messages, format="envelope"), file("out", max_message_bytes=1))
            self.assertEqual(self.bridge("dlq", "edit", 1, "--payload", "corrected").returncode, 0)
            return shown()

        for before, now in zip(self.restore(write), shown(), strict=True):
            self.assertEqual({key: now[key] for key in before}, before)
        self.define(whole("in"), file("out", format="envelope"))
        self.assertEqual(self.bridge("dlq", "replay", "route.json").returncode, 0)
        first, second = map(json.loads, self.lines())
        self.assertEqual(
            (first["message_id"], first["payload"], first["metadata"]["tenant"]), (messages[0]["message_id"], "corrected", "€")
        )
        self.assertEqual(second["payload_base64"], "AP/+gA==")

    def test_waiting_messages_join_the_dead_letters(self):
        self.restore(None, "dead_letters")
        letters = self.query("dlq", "list")
        self.assertEqual(self.query("dlq", "waiting"), [])
        self.settings = {"permanent_state_dir": True}
        steps = [{"retry": {"initial_interval": "1h", "max_interval": "1h"}}, {"random_panic": {"mode": "nack"}}]
        running = self.launch(self.feed(1, name="new"), steps=steps, ordered=False, allow_fault_injection=True)
        self.until(lambda: running.wait_a_moment() and self.query("dlq", "waiting"))
        self.assertEqual(self.query("dlq", "list"), letters)
        self.assertEqual(self.query("dlq", "give-up", "w1"), {"given_up": 1})
        self.assertEqual([letter["id"] for letter in self.query("dlq", "list")], [1, 2, 3])

    def test_sequence(self):
        sources = [
            {"sequence": {"endpoints": [whole("backlog"), group(name)], "group": "é 1", "checkpoint_store": store}}
            for name, store in (("a", f"file://{HERE}/marks.json"), ("b", "embedded://marks"))
        ]

        def write():
            self.feed(0, name="backlog")
            for name, source in zip("ab", sources, strict=True):
                self.feed(1, name=name)
                self.assertEqual(self.finish(source), ["0", "1"])

        self.restore(write)
        for name, source in zip("ab", sources, strict=True):
            self.feed(2, name=name)
            self.assert_continues(source, "2")


class File(samples.Case):
    def test_positions(self):
        sources = {"beside": group("in"), "pattern": group("i*n"), "state of é/2": group(f"{HERE}/in", position_in_state_dir=True)}

        def write():
            self.feed(1, 2)
            for name, source in sources.items():
                self.assertEqual(self.finish(source, name=name), ["1", "2"])

        self.restore(write)
        self.feed(3)
        for name, source in sources.items():
            self.assert_continues(source, "3", name=name)

    def test_journal(self):
        """The format `framed` is the example plugin."""
        target = file("orders.framed", format="framed")

        def write():
            self.feed(1, 2)
            running = self.launch(group("in"), target)
            self.until(lambda: self.status(running, "orders").get("delivered") == 2)
            self.until(lambda: self.query("checkpoint", "show", "route.json")["checkpoints"][0]["position"] == "4")
            running.close()

        self.restore(write)
        self.assertTrue((self.folder / ".orders.framed.journal").exists())
        self.feed(3)
        self.finish(group("in"), target)
        self.assertEqual(self.finish(whole("orders.framed", format="framed")), ["1", "2", "3"])

    def test_progress_in_whole_files(self):
        source = group("*.framed", format="framed")

        def add(name, *rows):
            self.finish(self.feed(*rows, name=name), file(name + ".framed", format="framed"))

        def write():
            add("a", 1, 2)
            round_time(self.folder / "a.framed")
            self.assertEqual(self.finish(source), ["1", "2"])

        self.restore(write)
        follow_unpacked_file(self.folder / ".g.offsets.framed", self.folder / "a.framed")
        add("b", 3)
        self.assert_continues(source, "3")


class FileProgress(samples.Case):
    """Formats that are new in 0.5.0."""

    rows = tuple(f"{n:0100}" for n in range(100))

    def write_log(self):
        self.append(self.rows, "a.log")
        self.assertEqual(len(self.finish(file(f"{HERE}/*.log"))), len(self.rows))

    def test_long_fingerprint(self):
        self.restore(self.write_log)
        self.append(["new"], "a.log")
        self.assert_continues(file(f"{HERE}/*.log"), "new")

    def test_the_long_fingerprint_reveals_a_file_with_the_same_first_and_last_records(self):
        self.restore(None, "long_fingerprint")
        other = [*self.rows[:80], "x" * 100, *self.rows[81:]]
        self.write("other", "".join(row + "\n" for row in other)).rename(self.folder / "a.log")
        self.assertEqual(self.finish(file(f"{HERE}/*.log")), other)

    def test_inbox(self):
        """The release stopped within the first file."""
        source = file(f"{HERE}/inbox/*", move_to="done")

        def write():
            (self.folder / "inbox").mkdir()
            for name, rows in (("a", self.rows), ("b", ["last"])):
                self.append(rows, f"inbox/{name}")
                os.utime(self.folder / "inbox" / name, (0, 1_700_000_000))
            running = self.launch(through(source, {"limiter": {"messages_per_second": 10}}), batch_size=1)
            self.until(lambda: running.wait_a_moment() and len(self.lines()) >= 20)
            self.stop(running)
            return self.lines()

        delivered = self.restore(write)
        follow_unpacked_file(*(self.folder / "state").rglob("*.inbox.*"), self.folder / "inbox/a")
        self.assertLess(len(delivered), len(self.rows))
        self.assertEqual(delivered + self.finish(source), [*self.rows, "last"])
        self.assertEqual(sorted(path.name for path in (self.folder / "done").iterdir()), ["a", "b"])


class QueueChecksums(samples.Case):
    queue = {"sled": {"path": "queues", "delete_after_read": True}}  # noqa: RUF012

    def test_queue(self):
        self.restore(lambda: self.finish(self.feed("first", "second", "third"), {"sled": {"path": "queues"}}))
        self.assert_continues(self.queue, '"first"', '"second"', '"third"')

    def test_a_changed_message_is_a_gap(self):
        self.restore(None, "queue")
        database = self.folder / "queues/queues.sqlite"
        database.write_bytes(database.read_bytes().replace(b"second", b"sicond"))
        self.assertEqual((self.finish(self.queue), self.gaps), (['"first"', '"third"'], 1), self.log)


class Sqlite(samples.Case):
    def test_embedded_store(self):
        self.assert_store_continues("embedded://store")

    def test_store_file(self):
        self.assert_store_continues("sqlite://store.db")

    def test_sled_queue(self):
        queue = {"path": "queues", "tree": "é"}
        message = {"message_id": "01900000-0000-7000-8000-000000000001", "payload_base64": "AP/+gA==", "metadata": {"tenant": "€"}}
        source = {"sled": queue | {"delete_after_read": True}}

        def write():
            self.finish(self.feed("deleted", name="first"), {"sled": queue})
            self.finish(source)
            self.finish(self.feed(message, format="envelope"), {"sled": queue})

        self.restore(write)
        self.finish(self.feed(3, name="new"), {"sled": queue})
        old, new = map(json.loads, self.finish(source, file("out", format="envelope")))
        self.assertEqual((old["message_id"], old["payload_base64"], old["metadata"]["tenant"]), (message["message_id"], "AP/+gA==", "€"))
        self.assertEqual(new["payload"], "3")


class Cache(samples.Case):
    def test_values(self):
        step = {"store": "targets", "key": "${payload:zone}"}
        values = {"é": 22.50, "b": {"mode": "eco"}, "x" * 300: "text"}

        def write():
            rows = [{"zone": zone, "target": value} for zone, value in values.items()]
            with self.in_sixty_years():
                self.finish(through(self.feed(*rows), {"cache": step | {"set": {"field": "target", "ttl": "1h"}}}))

        self.restore(write)
        source = through(self.feed(*({"zone": zone} for zone in values), name="new"), {"cache": step | {"get": {"into": "target"}}})
        self.assertEqual([json.loads(line)["target"] for line in self.finish(source)], list(values.values()))


class Window(samples.Case):
    def test_open_windows(self):
        fields = {"n": "count"} | {name: f"{name}(v)" for name in ("sum", "min", "max", "avg", "first", "last", "collect")}
        step = {"size": "1m", "time": "at", "group_by": ["s"], "fields": fields, "partitions": 1, "store": "windows", "idle_timeout": "0s"}

        def event(time, value):
            return {"s": "é", "at": f"2026-03-01T{time}Z", "v": value}

        def write():
            self.feed(event("09:59:00", 7), event("10:00:05", 1.25), event("10:00:20", -3))
            self.assertEqual(len(self.finish(through(group("in"), {"window": step | {"on_drain": "keep"}}))), 1)

        self.restore(write)
        self.feed(event("09:59:30", "late"), event("10:00:50", 4))
        result = {"n": 3, "sum": 2.25, "min": -3, "max": 4, "avg": 0.75, "first": 1.25, "last": 4, "collect": [1.25, -3, 4]}
        lines = self.finish(through(group("in"), {"window": step}))
        self.assertEqual(list(map(json.loads, lines)), [{"s": "é", "start": "2026-03-01T10:00:00Z"} | result])


class Association(samples.Case):
    def test_connection_index(self):
        index = "sqlite://index.db?table=prices"

        def write():
            request = {"message_id": "1", "payload": "price?", "metadata": {"reply_to": "prices.ada", "correlation_id": "c-1"}}
            target = through(file("out", format="envelope"), {"association": {"store": index, "reply_queue": "replies"}})
            with self.in_sixty_years():
                (line,) = self.finish(self.feed(request, format="envelope"), target)
            self.assertIn("correlation_id", line)
            return json.loads(line)["metadata"]["correlation_id"]

        reply = {"message_id": "2", "payload": "7", "metadata": {"correlation_id": self.restore(write)}}
        step = {"association_reply": {"store": index}}
        source = self.feed(reply, name="replies", format="envelope")
        self.finish(source, through(file("to-${metadata:mqb.src.association_to}", format="envelope"), step))
        (line,) = self.lines("to-prices.ada")
        self.assertEqual((json.loads(line)["payload"], json.loads(line)["metadata"]["correlation_id"]), ("7", "c-1"))


class Timer(samples.Case):
    def test_last_tick(self):
        options = {"cron": "@daily", "group": "c", "missed": "all", "count": 1, "body": "${metadata:timer_scheduled_at}"}

        def write():
            self.define({"timer": options})
            self.query("checkpoint", "set", "orders", "route.json", "--to", "2020-02-27T12:00:00Z")
            self.assertEqual(self.finish({"timer": options})[0][:10], "2020-02-28")

        self.restore(write)
        self.assertEqual([line[:10] for line in self.finish({"timer": options})], ["2020-02-29"])


class ObjectStore(samples.Case):
    def test_position(self):
        source = {"object_store": {"url": f"local-store://{HERE}/bucket", "format": "lines", "group": "c"}}

        def write():
            (self.folder / "bucket").mkdir()
            self.feed(1, 2, name="bucket/é a")
            round_time(self.folder / "bucket/é a")
            self.assertEqual(self.finish(source), ["1", "2"])

        self.restore(write)
        # The position holds the time at which the file's inode last changed, which no archive can restore.
        (saved,) = re.findall(r" (\d{13}) ", (self.folder / "state/instances/orders/input/positions.json").read_text())
        self.replace_in_state("positions.json", saved, str((self.folder / "bucket/é a").stat().st_ctime_ns // 10**6))
        self.feed(3, name="bucket/é b")
        self.assert_continues(source, "3")


class Http(samples.Case, web.Case):
    def test_event_position(self):
        events = ["1", "2"]

        def serve(handler):
            start = int(handler.headers.get("last-event-id", "e/0").removeprefix("e/"))
            body = "".join(f"id: e/{event}\ndata: {event}\n\n" for event in events[start:])
            handler.reply(200, body.encode(), ("content-type", "text/event-stream"))

        url = self.stub(serve).url + "/events?topic=a%20b"
        source = {"http": {"mode": "sse", "url": url}}

        def write():
            self.assertEqual(self.finish(source), ["1", "2"])
            return url

        self.replace_in_state("last-event-id", str(uuid.UUID(fnv1a(self.restore(write)))), str(uuid.UUID(fnv1a(url))))
        events.append("3")
        self.assert_continues(source, "3")

    def test_page_position(self):
        items = [{"id": 1}, {"id": 2}]

        def serve(handler):
            start = int(urllib.parse.parse_qs(handler.path.partition("?")[2]).get("after", [0])[0])
            handler.reply(200, json.dumps(items[start:]).encode())

        url = self.stub(serve).url
        source = {"http": {"mode": "poll", "url": url + "/items?after={cursor}", "pages": {"items": "", "cursor": {"item": "/id"}}}}

        def write():
            self.assertEqual(len(self.finish(source)), 2)
            return url

        def identity(address):
            return str(fnv1a_64(f"{address}/items?after={{cursor}}\n\n5/id".encode()))

        self.replace_in_state("positions.json", identity(self.restore(write)), identity(url))
        items.append({"id": 3})
        self.assert_continues(source, '{"id":3}')


class Parquet(samples.Case, web.Case):
    def test_schema_of_an_http_output(self):
        server = self.stub()
        target = {"http": {"url": server.url, "format": "parquet"}}

        def write():
            self.finish(self.feed({"id": 1, "earlier_column": "x"}), target)

        self.restore(write)
        self.finish(self.feed({"id": 2}, name="new"), target)
        body = server.requests[-1].body
        self.assertIn(b"earlier_column", body[-8 - struct.unpack("<I", body[-8:-4])[0] :])


if __name__ == "__main__":
    bridge.main()
