"""Listeners of mqbridge, clients for them, and a scripted HTTP server."""

import contextlib
import dataclasses
import email.message
import http.client
import http.server
import json
import pathlib
import re
import socket
import ssl
import sys
import threading
import time

import bridge
import routes
import servers
from routes import file, route

ECHO = {"response": {}}


def envelopes(path="out"):
    return file(path, format="envelope_json")


def with_steps(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def read_to_end(link):
    data = b""
    with contextlib.suppress(ConnectionResetError):
        while part := link.recv(1 << 16):
            data += part
    return data


def statuses_in(data):
    return [int(code) for code in re.findall(rb"HTTP/1\.1 (\d{3}) ", data)]


@dataclasses.dataclass
class Seen:
    """A request that the stub has received, or a response of the bridge."""

    headers: email.message.Message
    body: bytes
    method: str = ""
    target: str = ""
    status: int = 0
    port: int = 0
    at: float = dataclasses.field(default_factory=time.monotonic)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __getattr__(self, name):
        if not name.startswith("do_"):
            raise AttributeError(name)
        return self.serve

    def serve(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        self.seen = Seen(self.headers, body, self.command, self.path, port=self.client_address[1])
        self.server.requests.append(self.seen)
        self.server.script(self)

    def reply(self, status=200, body=b"", *headers, length=True):
        """Without `length`, the body lasts until the connection closes."""
        self.send_response(status)
        for name, value in (*headers, ("content-length", len(body)) if length else ("connection", "close")):
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def hang(self):
        self.server.ended.wait(bridge.PATIENCE)
        self.close_connection = True

    def log_message(self, *_):
        pass


class Stub(http.server.ThreadingHTTPServer):
    """`script` gets a Handler for each request."""

    request_queue_size = 512

    def __init__(self, script, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.script, self.requests, self.ended = script, [], threading.Event()
        self.url = f"https://localhost:{self.server_port}" if tls else f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *arguments):
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(*arguments)

    def close(self):
        self.ended.set()
        self.shutdown()
        self.server_close()

    def bodies(self):
        return [one.body.decode() for one in self.requests]


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.port = servers.free_port()

    def stub(self, script=Handler.reply, tls=None):
        stub = Stub(script, tls)
        self.addCleanup(stub.close)
        return stub

    def listener(self, **options):
        return {"http": {"listen": f"127.0.0.1:{self.port}"} | options}

    def listen(self, output=ECHO, **options):
        return self.until_state(self.host(r=route(self.listener(**options), output)))

    def host_with_files(self, definition, *options):
        """Expands `${file:…}`, and keeps one state directory for all hosts of the test."""
        text = re.sub(r"\$(?!\{file:)", "$$", json.dumps({"routes": {"r": definition}}))
        running = self.start("run", self.write("routes.json", text), "--state-dir", "state", *options)
        running.state = "state"
        return running

    def secret(self, value, name="secret"):
        """Writes or replaces a file, and returns the reference to it."""
        self.write("next", value).replace(self.folder / name)
        return f"${{file:{self.folder / name}}}"

    def connect(self):
        return self.enterContext(socket.create_connection(("127.0.0.1", self.port), bridge.PATIENCE))

    def client(self, tls=None):
        if tls:
            return http.client.HTTPSConnection("localhost", self.port, timeout=bridge.PATIENCE, context=tls)
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=bridge.PATIENCE)

    def post(self, body=b"x", headers=None, target="/", method="POST", tls=None, client=None):
        with contextlib.nullcontext(client) if client else contextlib.closing(self.client(tls)) as link:
            link.request(method, target, body, headers or {})
            response = link.getresponse()
            return Seen(response.headers, response.read(), status=response.status)

    def exchange(self, data):
        """What the bridge sends in response to these bytes until it closes the connection."""
        link = self.connect()
        link.sendall(data)
        return read_to_end(link)

    def messages(self, name="out"):
        return [json.loads(line) for line in self.lines(name)]

    def from_messages(self, *messages):
        """An input of (payload, metadata) pairs."""
        lines = [
            json.dumps({"message_id": n + 1, "payload": payload, "metadata": more}, separators=",:") + "\n"
            for n, (payload, more) in enumerate(messages)
        ]
        return file(self.write("messages", "".join(lines)), format="envelope_json")

    def peak_memory_of(self, running):
        """KiB."""
        return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])

    def certificates(self, name):
        """The TLS options of `name`, which is server or client."""
        if not (self.folder / "ca.pem").exists():
            servers.make_certificates(self.folder)
        return {"cert_file": f"{name}.pem", "key_file": f"{name}.key"}

    def client_tls(self, certificate=None):
        context = ssl.create_default_context(cafile=self.folder / "ca.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(self.folder / f"{certificate}.both")
        return context

    def server_tls(self):
        """It requires a client certificate."""
        self.certificates("server")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "server.both")
        context.load_verify_locations(self.folder / "ca.pem")
        context.verify_mode = ssl.CERT_REQUIRED
        return context

    def assert_check_refuses(self, kind, rows):
        """Each row has a side, options, and a part of the error."""
        for side, options, text in rows:
            with self.subTest(text):
                done = self.check(*(({kind: options}, None) if side == "input" else ({"static": "x"}, {kind: options})))
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(text, done.stderr)
