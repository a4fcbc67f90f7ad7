"""`transfer` reads its URIs in the language of route files."""

import http.server
import json
import threading

import bridge
from cli_case import QuietCase

ORDERS = '{"id":1}\n{"id":2}\n'


class Files(QuietCase):
    def setUp(self):
        super().setUp()
        self.write("in.jsonl", ORDERS)

    def test_a_uri_is_printed_as_lines_and_no_position_is_saved(self):
        self.assertEqual(self.succeed("transfer", "static:?body=a&count=2", "-"), "a\na\n")
        for _ in range(2):
            self.assertEqual(self.succeed("transfer", "file:in.jsonl", "-", "--drain", "--state-dir", "state"), ORDERS)

    def test_the_filter_comes_after_the_steps_of_the_source(self):
        self.assertEqual(self.succeed("transfer", "file:in.jsonl", "-", "--drain", "--filter", "id == 2"), '{"id":2}\n')
        source = "in.jsonl|transform?expression={id: id * 10}|transform?expression={id: id - 1}"
        self.succeed("transfer", source, "out.data", "--filter", "id == 10")
        self.assertEqual(self.text("out.data"), '{"id":10}\n')

    def test_the_summary_names_the_route_copy_and_needs_a_stream_of_its_own(self):
        summary = json.loads(self.succeed("transfer", "in.jsonl", "out.jsonl", "--summary", "-"))
        self.assertEqual({name: route["delivered"] for name, route in summary["routes"].items()}, {"copy": 2})
        self.refuse("transfer: --summary - and the target", "transfer", "in.jsonl", "-", "--summary", "-")

    def test_parameters_take_sizes_and_durations_but_no_retired_names(self):
        source = "in.jsonl?format=lines&max_message_bytes=1kB"
        self.assertEqual(self.succeed("transfer", source, "stdio:|retry?max_interval=1s"), ORDERS)
        self.refuse('write "max_interval: 1s"', "transfer", source, "stdio:|retry?max_interval_ms=1000")


class Http(QuietCase):
    def test_a_parameter_goes_to_the_server_unless_it_is_an_option(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                requests.append((self.path, self.headers["X-A"]))
                self.send_response_only(204)
                self.end_headers()

        requests = []
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        for query, expected in (
            ("page=2&option.headers.X-A=b", ("/?page=2", "b")),
            ("headers.X-A=b&request_timeout=9s&connect_timeout=5", ("/?connect_timeout=5", "b")),
        ):
            done = self.bridge("transfer", "static:?body=a&count=1", f"http://127.0.0.1:{server.server_port}/?{query}")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(requests.pop(), expected)


if __name__ == "__main__":
    bridge.main()
