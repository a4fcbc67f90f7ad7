"""How otel treats the responses of a collector and the standard variables."""

import os
from unittest import mock

import bridge
import web
from routes import file, route


def parent(flags, trace="4bf92f3577b34da6a3ce929d0e0e4736"):
    return {"traceparent": f"00-{trace}-00f067aa0ba902b7-{flags}"}


class Otel(web.Case):
    def trace(self, all_metadata, variables, **options):
        """Returns the log, and the trace flags of the delivered messages."""
        (self.folder / "out").unlink(missing_ok=True)
        source = self.from_messages(*(("x", metadata) for metadata in all_metadata))
        with mock.patch.dict(os.environ, variables):
            running = self.drain(web.with_steps(source, {"otel": options}), web.envelopes())
        return running.text, [message["metadata"]["traceparent"][-2:] for message in self.messages()]

    def serve(self, collector):
        source = web.with_steps(self.listener(), {"otel": {"url": collector.url}})
        return self.until_state(self.host(r=route(source, file("out"))))

    def test_rejected_spans_are_counted_reported_and_not_repeated(self):
        responses = [b"\x0a\x0b\x08\x01\x12\x07too\nold", b"\x0a\x7f cut short"]
        collector = self.stub(lambda request: request.reply(200, responses.pop(0) if responses else b""))
        running = self.serve(collector)
        for count in (1, 2, 3):
            self.post()
            self.until(lambda count=count: len(collector.requests) == count)
        self.stop(running)
        self.assertIn("the collector rejected 1 of 1: too old", running.text)
        self.assertEqual(self.counts(running)["otel.dropped_spans"], 1)
        self.assertEqual([request.body.count(b"process r") for request in collector.requests], [1, 1, 1])

    def test_a_retry_waits_for_retry_after(self):
        collector = self.stub(lambda request: request.reply(429, b"", ("retry-after", "2")))
        self.serve(collector)
        self.post()
        self.until(lambda: len(collector.requests) >= 2)
        first, second = collector.requests[:2]
        self.assertGreaterEqual(second.at - first.at, 2)
        self.assertEqual(first.body, second.body)

    def test_the_endpoint_may_be_the_full_url(self):
        collector = self.stub()
        for path in ("/v1/traces", "/v1/traces/", "/otlp?tenant=1"):
            self.trace([{}], {}, url=collector.url + path)
        self.assertEqual([request.target for request in collector.requests], ["/v1/traces", "/v1/traces", "/otlp/v1/traces?tenant=1"])

    def test_samplers(self):
        parents = [parent("01", "f" * 32), parent("00", "1" * 32)]
        for sampler, options, expected, warns in (
            ("always_off", {}, ["00", "00"], False),
            ("always_off", {"parent_based": True}, ["01", "00"], False),
            ("parentbased_always_off", {}, ["01", "00"], False),
            ("always_on", {}, ["01", "00"], True),
            ("always_on", {"parent_based": False}, ["01", "01"], False),
            ("traceidratio", {"parent_based": False}, ["00", "01"], False),
        ):
            with self.subTest(sampler, **options):
                collector = self.stub()
                variables = {"OTEL_TRACES_SAMPLER": sampler, "OTEL_TRACES_SAMPLER_ARG": "0.5"}
                log, flags = self.trace(parents, variables, url=collector.url, **options)
                exported = sum(request.body.count(b"process r") for request in collector.requests)
                self.assertEqual((flags, exported, "parent_based" in log), (expected, expected.count("01"), warns))

    def test_a_malformed_variable_is_only_a_warning(self):
        for name, value, exports in (
            ("OTEL_RESOURCE_ATTRIBUTES", ",a=b", 1),
            ("OTEL_EXPORTER_OTLP_HEADERS", "key", 1),
            ("OTEL_TRACES_SAMPLER_ARG", "half", 1),
            ("OTEL_TRACES_SAMPLER", "unknown", 1),
            ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", 0),
            ("OTEL_EXPORTER_OTLP_ENDPOINT", f"127.0.0.1:{self.port}", 0),
        ):
            with self.subTest(name):
                collector = self.stub()
                variables = {"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url, "OTEL_TRACES_SAMPLER": "parentbased_traceidratio", name: value}
                log, flags = self.trace([parent("01")], variables)
                self.assertIn(name, log)
                self.assertEqual((flags, len(collector.requests)), (["01"], exports))


if __name__ == "__main__":
    bridge.main()
