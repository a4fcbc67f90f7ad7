"""A ClickHouse server, and a test case that runs routes against it."""

import contextlib
import decimal
import http.client
import json
import platform
import socketserver
import subprocess
import threading
import unittest
import urllib.parse
import uuid

import bridge
import servers

USERS = """
<reader><password>p:w</password><profile>reader</profile></reader>
<writer><password/><profile>small_blocks</profile><grants><query>GRANT INSERT ON mqb.*</query></grants></writer>"""


class ClickHouse(servers.Server):
    type = script = "clickhouse"

    def __init__(self, extra=USERS, front=None):
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("does not apply: the tests have ClickHouse only for x86-64")
        super().__init__(extra, front)
        self.own_port = self.port

    def start(self):
        subprocess.run([servers.HERE / "start-clickhouse.sh", self.folder, str(self.own_port)], check=True)
        self.sql("CREATE DATABASE IF NOT EXISTS mqb", database="default")

    def url(self, host="127.0.0.1", port=None):
        return f"http://{host}:{port or self.front}"

    def queue(self, name):
        table = {"database": "mqb", "table": name}
        return table | {"cursor_column": "id", "single_writer": True}, table

    def post(self, path, body, headers=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.own_port, timeout=bridge.PATIENCE)
        try:
            connection.request("POST", path, body, headers or {})
            response = connection.getresponse()
            return response.status, dict(response.getheaders()), response.read()
        finally:
            connection.close()

    def sql(self, statement, **settings):
        """Returns the rows as lists, with exact numbers."""
        defaults = {"database": "mqb", "default_format": "JSONCompactEachRow", "date_time_output_format": "iso", "wait_end_of_query": 1}
        status, _, body = self.post("/?" + urllib.parse.urlencode(defaults | settings), statement.encode())
        assert status == 200, body
        return [json.loads(line, parse_float=decimal.Decimal) for line in body.splitlines()]


class Relay(socketserver.StreamRequestHandler):
    """Forwards only whole requests, and reads each response to its end."""

    def handle(self):
        with contextlib.suppress(OSError, http.client.HTTPException):
            while line := self.rfile.readline():
                headers = http.client.parse_headers(self.rfile)
                size = int(headers["Content-Length"] or 0)
                request = self.rfile.read(size)
                if not request or len(request) < size:
                    return
                status, fields, body = self.server.post(line.split()[1].decode(), request, dict(headers))
                fields.pop("Transfer-Encoding", None)
                fields["Content-Length"] = len(body)
                head = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
                self.wfile.write(f"HTTP/1.1 {status} -\r\n{head}\r\n".encode() + body)


class RelayedClickHouse(ClickHouse):
    """For tests that kill clients or cut connections: chDB's build of the server can abort when a connection breaks."""

    def __enter__(self):
        self.own_port = servers.free_port()
        self.relay = socketserver.ThreadingTCPServer(("127.0.0.1", self.port), Relay)
        self.relay.daemon_threads = True
        self.relay.post = self.post
        threading.Thread(target=self.relay.serve_forever, args=(0.05,), daemon=True).start()
        return super().__enter__()

    def __exit__(self, *error):
        self.relay.shutdown()
        self.relay.server_close()
        super().__exit__(*error)


class Case(bridge.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(RelayedClickHouse())

    def setUp(self):
        super().setUp()
        self.table = "t" + uuid.uuid4().hex

    def sql(self, statement):
        return self.server.sql(statement.replace("$T", self.table))

    def create(self, columns, clauses="ORDER BY tuple()"):
        self.sql(f"CREATE TABLE $T ({columns}) ENGINE = MergeTree {clauses}")

    def append(self, rows):
        with open(self.folder / "in.jsonl", "a") as stream:
            stream.write("".join((row if isinstance(row, str) else json.dumps(row)) + "\n" for row in rows))

    def lines(self, name="out.jsonl"):
        path = self.folder / name
        return [json.loads(line) for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def route_file(self, **route):
        defaults = {
            "input": {"file": {"path": "in.jsonl", "format": "lines"}},
            "output": {"file": {"path": "out.jsonl", "format": "lines"}},
        }
        self.append([])
        return self.write("routes.json", json.dumps({"routes": {"r": defaults | route}}))

    def launch(self, *flags, **route):
        return self.start("run", self.route_file(**route), *flags)

    def drain(self, **route):
        host = self.launch("--drain", **route)
        host.end()
        self.assertTrue(host.summary_file.exists(), host.text)
        self.assertEqual(host.ledgers()["r"]["state"], "completed", host.text)
        return host

    def output(self, **options):
        return self.server.output(self.table, **options)

    def reasons(self):
        """Of all dead letters."""
        listing = self.bridge("dlq", "list", "routes.json", "--json")
        self.assertEqual(listing.returncode, 0, listing.stderr)
        return [letter["error"] for letter in json.loads(listing.stdout)]

    def insert(self, rows, **options):
        self.append(rows)
        self.drain(output=self.output(**options))
        return self.reasons()
