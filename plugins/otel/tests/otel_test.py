"""otel: what a collector gets, and what the metadata says."""
import collections
import http.server
import json
import os
import threading
import unittest.mock

import bridge

TRACE, PARENT = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"


def fields(data):
    """A message of Protocol Buffers: by number, its values."""
    rest, out = iter(data), collections.defaultdict(list)

    def varint(byte):
        return byte if byte < 128 else byte - 128 + 128 * varint(next(rest))

    for first in rest:
        number, form = divmod(varint(first), 8)
        value = 8 if form == 1 else varint(next(rest))
        out[number].append(value if form == 0 else bytes(next(rest) for _ in range(value)))
    return out


def attributes(pairs):
    return {pair[1][0].decode(): fields(pair[2][0])[1][0].decode() for pair in map(fields, pairs)}


class Collector(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        request = fields(fields(self.rfile.read(int(self.headers["Content-Length"])))[1][0])
        code = self.server.codes.pop(0) if self.server.codes else 200
        self.server.about = (self.path, self.headers["Content-Type"], self.headers["Key"], attributes(fields(request[1][0])[1]))
        if code == 200:
            self.server.spans += map(fields, fields(request[2][0])[2])
        self.send_response_only(code)
        self.end_headers()


class Otel(bridge.Case):
    def setUp(self):
        super().setUp()
        self.collector = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Collector))
        self.collector.spans, self.collector.codes = [], []
        threading.Thread(target=self.collector.serve_forever, args=[0.01]).start()
        self.addCleanup(self.collector.shutdown)
        self.url = f"http://127.0.0.1:{self.collector.server_port}"

    def traced(self, all_metadata, *options, more=(), **config):
        self.write("in", "".join(json.dumps({"message_id": n + 1, "payload": "x", "metadata": one}) + "\n" for n, one in enumerate(all_metadata)))
        ends = {"input": {"file": {"path": "in", "format": "envelope", "resume": False}, "steps": [{"otel": config}]},
                "output": {"file": {"path": "out", "format": "envelope"}, "steps": [{"otel": config}, *more]}}
        return self.start("run", self.write("routes.json", json.dumps({"routes": {"r": ends}})), *options)

    def written(self, all_metadata, **how):
        self.running = self.traced(all_metadata, "--drain", **how)
        self.assert_ended(self.running)
        return [json.loads(line).get("metadata", {}) for line in (self.folder / "out").read_text().splitlines()]

    def test_M25_variables_for_traces_override_the_general_ones(self):
        general = {"OTEL_EXPORTER_OTLP_ENDPOINT": self.url, "OTEL_EXPORTER_OTLP_HEADERS": "key=general"}
        for switch in ({"OTEL_SDK_DISABLED": "TRUE"}, {"OTEL_TRACES_EXPORTER": "none"}):
            with unittest.mock.patch.dict(os.environ, general | switch):
                self.written([{}])
            self.assertEqual(self.collector.spans, [])
        with unittest.mock.patch.dict(os.environ, general, OTEL_EXPORTER_OTLP_TRACES_HEADERS="key=traces", OTEL_EXPORTER_OTLP_PROTOCOL="grpc",
                                      OTEL_EXPORTER_OTLP_TRACES_PROTOCOL="http/protobuf"):
            self.written([{}])
        self.assertEqual(self.collector.about[2], "traces")

    def test_a_trace_goes_on_through_input_and_output(self):
        self.enterContext(unittest.mock.patch.dict(os.environ, OTEL_EXPORTER_OTLP_ENDPOINT=self.url, OTEL_EXPORTER_OTLP_HEADERS="key=a%20b",
                                                   OTEL_SERVICE_NAME="shop", OTEL_RESOURCE_ATTRIBUTES="zone=1"))
        out, = self.written([{"traceparent": f"00-{TRACE}-{PARENT}-01", "tracestate": "a=b"}])
        self.assertEqual(self.collector.about, ("/v1/traces", "application/x-protobuf", "a b", {"service.name": "shop", "zone": "1"}))
        send, process = self.collector.spans
        self.assertEqual([(span[1][0].hex(), span[3], span[4], span[5], span[6], span[15]) for span in (process, send)],
                         [(TRACE, [b"a=b"], [bytes.fromhex(PARENT)], [b"process r"], [5], []), (TRACE, [b"a=b"], process[2], [b"send r"], [4], [])])
        self.assertEqual(out, {"traceparent": f"00-{TRACE}-{send[2][0].hex()}-01", "tracestate": "a=b"})
        times = [int.from_bytes(one[0], "little") for one in (process[7], send[7], send[8], process[8])]
        self.assertEqual(times, sorted(times))

    def test_O04_one_setting_traces_all_routes(self):
        orders = ({"message_id": f"order-{n}", "payload": {"n": n}, "metadata": {"message_id": f"order-{n}"}} for n in range(2))
        self.write("in", "".join(json.dumps(order) + "\n" for order in orders))
        routes = {name: {"input": {"file": {"path": "in", "format": "envelope", "resume": False}}, "steps": [{"name": "positive", "filter": "n > 0"}], "isolate": name == "b",
                         "output": {"file": {"path": name + "-${payload:n}", "format": "envelope"}}} for name in "ab"}
        running = self.start("run", "--drain", self.write("routes.json", json.dumps({"otel": {"url": self.url}, "routes": routes})))
        self.assertEqual(running.end(), 0, running.text)
        spans = [attributes(span[9]) for span in self.collector.spans]
        keys = ("route", "sender_id", "outcome", "step.name", "destination.name", "src.file_record")
        self.assertCountEqual([tuple(span.get("mqb." + key) for key in keys) for span in spans],
                              [(name, "order-0", "filtered", "positive", None, "0") for name in "ab"] +
                              [(name, "order-1", "delivered", None, name + "-1", "1") for name in "ab"])
        self.assertEqual({(span["mqb.source.name"], span["host.name"], span["messaging.system"]) for span in spans}, {("in", os.uname().nodename, "mqbridge")})

    def test_O04_without_propagation_messages_stay_unchanged(self):
        self.assertEqual(self.written([{"a": "b"}], url=self.url, propagate=False), [{"a": "b"}])
        self.assertEqual(len(self.collector.spans), 2)

    def test_a_failure_is_an_error_of_both_spans(self):
        self.assertEqual(self.written([{}], more=[{"filter": "n > 1"}], url=self.url), [])
        self.assertEqual([(attributes(span[9])["mqb.outcome"], fields(span[15][0])[3]) for span in self.collector.spans], [("refused", [2])] * 2)

    def test_a_broken_context_begins_a_new_trace_and_sampling_follows_the_parent(self):
        broken = ["", "x" * 55, f"00-{'0' * 32}-{PARENT}-01", f"ff-{TRACE}-{PARENT}-01", f"00-{TRACE.upper()}-{PARENT}-01", f"00-{TRACE}-{PARENT}-01-more"]
        good = [f"00-{TRACE}-{PARENT}-00", f"01-{TRACE}-{PARENT}-01-more"]
        out = self.written([{"traceparent": text, "tracestate": "a=b"} for text in broken + good], url=self.url, sample_ratio=0)
        self.assertEqual([(TRACE in one["traceparent"], one["traceparent"][53:], "tracestate" in one) for one in out],
                         [(False, "00", False)] * 6 + [(True, "00", True), (True, "01", True)])
        self.assertEqual(len(self.collector.spans), 2)

    def test_without_a_collector_nothing_is_touched(self):
        self.assertEqual(self.written([{"traceparent": "any"}, {}]), [{"traceparent": "any"}, {}])

    def test_a_busy_collector_is_asked_again(self):
        self.collector.codes = [503]
        self.traced([{}], url=self.url)
        self.until(lambda: len(self.collector.spans) == 2)

    def test_a_collector_that_is_down_costs_spans_and_no_message(self):
        self.assertEqual(len(self.written([{}] * 30_000, url="http://127.0.0.1:1")), 30_000)
        self.assertGreater(self.running.ledgers()["r"]["counts"]["otel.dropped_spans"], 0)
        self.assertEqual(self.running.text.count("spans are not exported"), 1, self.running.text)


if __name__ == "__main__":
    bridge.main()
