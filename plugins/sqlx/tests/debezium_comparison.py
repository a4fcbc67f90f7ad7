"""Compares our records with Debezium's. Each allowance here is listed under "Differences" in docs/migrate/from-debezium.md."""

import json
import lzma
import re

import databases
import debezium_workload
from routes import Case, route
from servers import HERE

TIMES = ("ts_ms", "ts_us", "ts_ns")
POSITIONS = ("lsn", "sequence", "txId", "file", "pos", "gtid", "server_id")


def mask(members, names):
    members.update({name: "masked" for name in names if name in members})


def comparable_event(text, has_same_log):
    text = re.sub(r'("items": ?\{"type": ?"string", ?"optional": ?)false', r"\1true", text)  # an array of enums may hold NULL
    document = json.loads(text)
    event = document.get("payload", document)
    source = event["source"]
    mask(event, TIMES)
    mask(source, ("version", "thread"))
    is_outside_transaction = event["op"] == "r" or (event["op"] == "m" and source["txId"] is None)
    if is_outside_transaction or not has_same_log:
        mask(source, TIMES + POSITIONS)
    if event["op"] == "m":  # it follows one outside a transaction, which Debezium counts as a commit
        mask(source, ["sequence"])
    if event["op"] == "t":
        mask(source, ["pos"])
    # With replace.null.with.default=false, Debezium writes null for "false". Which table is first or last differs.
    source["snapshot"] = (source["snapshot"] or "false").removesuffix("_in_data_collection")
    if event["op"] == "r" and source["connector"] != "postgresql":
        event["after"] = json.loads(re.sub(r'(\.0+|(\.\d*[1-9])0*)Z"', r'\2Z"', json.dumps(event["after"])))
    if source["table"] == "large" and event["after"]["b"] is None:  # binary.handling.mode=base64 loses the placeholder
        event["after"]["b"] = "__debezium_unavailable_value"
    return document


def comparable(records, has_same_log):
    """Lines of text for one topic. Keys stay as they are, and members keep their order."""
    lines = []
    for record in records:
        if record["key"] is None and record["value"] is None:
            continue
        headers = {name: text for name, text in sorted(record["headers"].items()) if name.startswith("__debezium.")}
        for name in headers.keys() & {"__debezium.oldkey", "__debezium.newkey"}:  # Debezium's are not always valid JSON
            headers[name] = json.loads(headers[name].replace(":2024-01-02", ":19724"), strict=False)
        mask(headers, ["__debezium.context.runId"])
        event = record["value"] and comparable_event(record["value"], has_same_log)
        lines += json.dumps({"key": record["key"], "headers": headers, "value": event}, indent=1).splitlines()
    return lines


class Comparison(Case):
    """A subclass calls use() with its server."""

    def use(self, server):
        self.server = server
        self.is_postgres = isinstance(server, databases.Postgres)
        self.workload = debezium_workload.POSTGRES if self.is_postgres else debezium_workload.MYSQL
        self.variants = debezium_workload.variants(self.is_postgres)
        self.schema = "public" if self.is_postgres else "mqb"
        self.recording = HERE / "debezium_records" / f"{server.script}.json.xz"

    def capture(self, prefix):
        options = {"url": self.server.url(), "format": "debezium", "topic_prefix": prefix}
        options |= self.variants[prefix].options
        if not self.is_postgres:
            return {"mysql_cdc": options}
        options |= {"publication": "dbz_publication", "slot_name": f"our_{prefix}", "unchanged_values": "omit", "logical_messages": True}
        return {"postgres_cdc": options}

    def drain_captures(self, output_of):
        routes = {prefix: route(self.capture(prefix), output_of(prefix), require=["ordered"]) for prefix in self.variants}
        running = self.start("run", self.write("captures.json", json.dumps({"routes": routes}).replace("$", "$$")), "--drain")
        self.assertEqual(running.end(), 0, running.text)
        return running

    def recorded(self):
        return json.loads(lzma.decompress(self.recording.read_bytes()))

    def assert_same_records(self, ours, theirs, has_same_log):
        self.assertEqual(sorted(ours), sorted(theirs))
        for topic in theirs:
            if topic.endswith(".odd"):
                continue
            with self.subTest(topic):
                our_lines, their_lines = (comparable(records[topic], has_same_log) for records in (ours, theirs))
                for at, (our_line, their_line) in enumerate(zip(our_lines, their_lines, strict=False)):
                    if our_line != their_line:
                        self.fail(f"{our_line} instead of {their_line} in " + "".join(map(str.strip, their_lines[max(at - 8, 0) : at + 8])))
                self.assertEqual(len(our_lines), len(their_lines))
