"""HTTP clients and servers of Python's standard library."""

import contextlib
import http.client
import threading
import time

import bridge
import listings
import peers
import verdict
import web
from endpoint import SIZE_LIMIT, NotApplicable, Peer


class Listener(peers.Caller):
    input_row = 'http: {listen: "h:1"}'
    is_main = True
    options = {}

    def create(self):
        self.client = http.client.HTTPConnection("127.0.0.1", self.link.port, timeout=bridge.PATIENCE)
        self.cell.addCleanup(self.client.close)
        super().create()

    def input(self):
        return {"http": self.address() | self.options}

    def deliver(self, payload):
        try:
            self.client.request("POST", "/", payload)
            response = self.client.getresponse()
            response.read()
        except (OSError, http.client.HTTPException):
            self.client.close()
            return False
        return response.status in (202, 422)


class FireAndForget(Listener):
    input_row = 'http: {listen: "h:1", fire_and_forget: true}'
    is_main = is_durable = False
    options = {"fire_and_forget": True}


class Service(Peer):
    """The bridge is the client. A subclass adds `respond`."""

    def create(self):
        self.events = []
        self.lock = threading.Lock()
        self.stub = self.cell.enterContext(contextlib.closing(web.Stub(self.authenticate)))
        self.link.target = self.stub.server_port

    def authenticate(self, request):
        if request.headers["authorization"] == "Bearer " + self.cell.secrets["password"]:
            self.respond(request)
        else:
            request.reply(401)

    def config(self, **options):
        url = f"{'https' if self.tls else 'http'}://127.0.0.1:{self.link.port}/messages"
        return {"http": {"url": url, "token": self.secret()} | self.tls | options}

    def write(self, payloads):
        with self.lock:
            self.events += payloads


class Requests(Service):
    output_row = 'http: {url: "http://h"}'
    is_main = failure_needs_witness = True
    is_throttling = is_unavailable = joins_lines = False
    failing_body = None

    def output(self):
        return self.config(batch_format="lines") if self.joins_lines else self.config()

    def fail_one(self, number):
        self.failing_body = verdict.payload_of(number).encode()

    @contextlib.contextmanager
    def fail_all(self):
        self.is_unavailable = True
        yield
        self.is_unavailable = False

    def apply_in_part(self):
        """As InfluxDB does, the server stores the valid lines and responds with 400."""
        self.joins_lines = True

    def respond(self, request):
        body = request.seen.body
        if not body or len(body) < int(request.headers["content-length"]):
            request.close_connection = True
        elif self.is_throttling:
            request.reply(429)
        elif self.is_unavailable or body == self.failing_body:
            request.reply(503)
        elif self.joins_lines:
            self.arrived += [line for line in body.splitlines() if len(line) <= SIZE_LIMIT]
            request.reply(400 if len(body) > SIZE_LIMIT else 204)
        elif len(body) > SIZE_LIMIT:
            request.reply(413)
        else:
            self.arrived.append(body)
            request.reply(204)

    @contextlib.contextmanager
    def full(self):
        """After the requests that were in flight, the output may only probe."""
        started = time.monotonic()
        before = len(self.stub.requests)
        self.is_throttling = True
        yield
        self.cell.assertLess(len(self.stub.requests) - before, 40 + 10 * (time.monotonic() - started), "throttled requests")
        self.is_throttling = False


class Events(Service):
    input_row = 'http: {url: "http://h", mode: sse}'
    expire = recreate = restore = NotApplicable("event ids are opaque, and a server has no way to report that it cannot resume")

    def input(self):
        return self.config(mode="sse", poll_interval="100ms")

    def respond(self, request):
        position = int(request.headers["last-event-id"] or 0)
        request.reply(200, b"", ("content-type", "text/event-stream"), length=False)
        while not self.stub.ended.wait(0.03):
            for payload in self.events[position:]:
                position += 1
                request.wfile.write(f"id: {position}\ndata: {payload}\n\n".encode())


class Poll(Service):
    input_row = 'http: {url: "http://h", mode: poll}'
    is_durable = False

    def input(self):
        return self.config(mode="poll", poll_interval="100ms", receive_streamable=True)

    def respond(self, request):
        with self.lock:
            body = "".join(payload + "\n" for payload in self.events)
            self.events.clear()
        request.reply(200, body.encode(), ("content-type", "application/x-ndjson"))


class Pages(Service):
    input_row = 'http: {url: "http://h", mode: poll, pages: {cursor: {link: true}}}'
    can_drain = True
    expire = recreate = restore = NotApplicable("links are opaque, so only the server can tell that one no longer fits its data")

    def input(self):
        pages = {"items": "", "payload": "", "cursor": {"link": True}, "on_end": "follow"}
        return self.config(mode="poll", poll_interval="100ms", pages=pages)

    def respond(self, request):
        start = int(listings.query(request.seen).get("from", 0))
        end = start + 37
        with self.lock:
            headers = [listings.link(f"?from={end}")] if end < len(self.events) else []
            response = listings.page(self.events[start:end], *headers)
        request.reply(*response)
