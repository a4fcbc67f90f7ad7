"""A scripted stand-in for AWS on the loopback, for the faults that moto and MinIO cannot produce."""

import copy
import email.utils
import http.server
import json
import threading
import time


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    clock_offset = 0

    def serve(self):
        self.body = self.rfile.read(int(self.headers.get("content-length", 0)))
        self.action = self.headers.get("x-amz-target", "").removeprefix("AmazonSQS.")
        self.arguments = json.loads(self.body) if self.action else {}
        self.server.seen.append(copy.copy(self))
        self.server.script(self)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def reply(self, body="", status=200):
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        self.send_header("content-length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def refuse(self, code, status=400):
        self.reply({"__type": f"com.amazonaws.sqs#{code}", "message": "scripted"}, status)

    def accept_all(self):
        self.reply({"Successful": [{"Id": entry["Id"]} for entry in self.arguments.get("Entries", [])]})

    def date_time_string(self, timestamp=None):
        return email.utils.formatdate(time.time() + self.clock_offset, usegmt=True)

    def log_message(self, *_):
        pass


class Stub(http.server.ThreadingHTTPServer):
    """A context manager. `script` gets the Handler of each request."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, script):
        super().__init__(("127.0.0.1", 0), Handler)
        self.script, self.seen = script, []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """The bridge closes connections whenever it likes."""
