"""Route files of the mq-bridge family: what loads, and where the mistakes of the bad ones are said to be."""

import os
import pathlib
import re
import shutil

import bridge

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
DIALECT = ("--dialect", "mq-bridge")

# Of each file: "first", it loads; "later", it lacks a plugin; "never", it is of another form.
WHEN = dict(line.split("\t")[:2] for line in (GOLDEN / "EXPECT.tsv").read_text().splitlines() if not line.startswith("#"))

NO_PEER_NAME = "has no peer_name, so any server with a certificate from a trusted authority is accepted, whatever its name"
# No other file has a warning. Those of 38 are of its disabled routes.
# The translator's findings have the path in the file as it is written, and later ones the path in its translation.
WARNINGS = {
    "07-null-forms.yaml": [f"{route}.output: is missing or empty, so all messages will be acknowledged and discarded" for route in "ad"],
    "13-object-store-local.yaml": ["put.output.object_store.fsync_interval_ms: has no effect"],
    "14-memory-forms.yaml": [
        "a.input.memory.enable_nack: has no effect",
        "b.output: is missing or empty, so all messages will be acknowledged and discarded",
    ],
    "15-ipc.yaml": ["listen.input.memory.enable_nack: has no effect"],
    "29-sqlite.yaml": ["fill.output.sqlite.max_connections: has no effect"]
    + [
        f"tokens.output.sqlx.{name}: has no effect"
        for name in ("min_connections", "acquire_timeout_ms", "idle_timeout_ms", "max_lifetime_ms", "test_before_acquire")
    ],
    "32-http-echo.yaml": ["echo.input.http.workers: has no effect"],
    "33-brokers-kafka-nats.yaml": [
        "k2n.output.nats.delayed_ack: has no effect",
        "n2k.output.kafka.delayed_ack: has no effect",
        "n2k.output.kafka.shared: has no effect",
        "routes.n2k.output.kafka.partitions: has no effect with create: false",
    ],
    "34-brokers-amqp-mqtt-zmq.yaml": [
        "a2m.output.mqtt.queue_capacity: has no effect with these options",
        "a2m.output.mqtt.clean_session: has no effect on an output",
        "a2m.output.mqtt.session_expiry_interval: has no effect on an output",
        "a2m.output.mqtt.delayed_ack: has no effect",
        'm2a.input.mqtt.client_id: is not set, so it is "mq-bridge-ui_collector_route_…", as in mq-bridge\'s program',
        "m2a.output.amqp.delayed_ack: has no effect",
        "z.input.zeromq.internal_buffer_size: has no effect",
        "z.input.zeromq.backend: has no effect",
        "z.output.zeromq.backend: has no effect",
    ],
    "35-stores-mongo-redis-click.yaml": [
        "mongo_in.input.mongodb.checkpoint_store: has no effect with these options",
        "mongo_in.input.mongodb.cursor_id: has no effect with these options",
        "mongo_in.input.mongodb.meta_collection: has no effect",
        "redis_in.input.redis_streams.internal_buffer_size: has no effect",
        "redis_in.input.redis_streams.reader_connections: has no effect",
        'redis_in.output.mongodb.collection: is not set, so it is "ui_collector_route_…", as in mq-bridge\'s program',
        "routes.click.output.clickhouse: the route click feeds its own input: "
        "add the step echo_guard to a two-way bridge, or hop_limit to an intended loop",
    ],
    "36-ibmmq-aws-grpc-ws.yaml": [
        f"routes.i.input.ibmmq.tls: {NO_PEER_NAME}",
        "i.input.ibmmq.internal_buffer_size: has no effect",
        f"routes.i.output.ibmmq.tls: {NO_PEER_NAME}",
        "routes.g.input.grpc.topic: has no effect with method_name",
        "routes.g.input.grpc.consumer_id: has no effect with method_name",
        "g.input.grpc.server_streaming: has no effect",
        "routes.g.output.grpc.descriptor_set_bytes: has no effect with server_mode",
        "w.input.websocket.execution_mode: has no effect",
    ],
    "37-http-client-bulk.yaml": [
        "routes.bulk.output.http-bulk.delete.envelope: has no effect with line",
        "routes.qd: can lose messages of a durable source: output.qdrant does not confirm delivery because wait is false. "
        "Write require: [at_most_once] to accept that",
    ],
    "38-cdc-and-reader.yaml": [
        'routes.named.input.ref: there is no "some_registered_endpoint" under "endpoints"',
        'routes.named.output.my_sink: no plugin offers the endpoint "my_sink"',
        'routes.named2.input.custom.config: no plugin offers the endpoint "my_source"',
        'routes.named2.output.custom.config: no plugin offers the endpoint "my_sink"',
        'routes.named2.output.steps[1].my_enricher: no plugin offers the middleware "my_enricher"',
        'routes.named2.output.steps[0].custom.config: no plugin offers the middleware "other"',
    ],
}
REFUSED = {
    "05-entities-form.yaml": [
        "05-entities-form.yaml:2:1: consumers: is not supported; write the entries as routes, each with an input and an output",
        "05-entities-form.yaml:15:1: publishers: is not supported; write the entries as routes, each with an input and an output",
    ],
}
# The endpoints that a later file lacks, as it spells them.
MISSING = {}
# Each bad file: how its one finding begins; … stands for any text.
BAD = {
    "01-route-unknown-field.yaml": '2:3: r.concurency: unknown key in … dialect (did you mean "concurrency"?)',
    "02-no-input.yaml": "2:3: routes.r.input: missing",
    "03-endpoint-unknown-field.yaml": '5:7: r.input.file.delet: unknown key in … dialect (did you mean "delete"?)',
    "04-wrong-type.yaml": '2:15: routes.r.batch_size: "many" is not valid here; expected integer',
    "05-two-types.yaml": '4:5: routes.r.input: two endpoint types, "file" and "memory": an endpoint has one type and, optionally, "steps"; '
    "if one is an option, indent it under the type",
    "07-uri-as-endpoint.yaml": '2:10: routes.r.input: an endpoint must be a map such as "TYPE: {…}", or null',
    "08-middleware-unknown-field.yaml": "6:35: r.output.middlewares[0].retry.backoff: unknown key in … dialect, which has max_attempts, ",
    "09-middleware-wrong-side.yaml": '6:9: routes.r.input.middlewares[0].retry: "retry" cannot be used on an input: it is for outputs',
    "10-dedup-on-output.yaml": '7:9: routes.r.output.middlewares[0].deduplication: "deduplication" cannot be used on an output: it is for inputs',
    "11-filter-syntax.yaml": "6:9: routes.r.input.middlewares[0].filter: expected a value, but the expression ends",
    "13-switch-both-modes.yaml": '8:7: routes.r.output.switch.when: conflicting routing rules: use either "metadata_key" with "cases", or "when"',
    "14-fanout-empty.yaml": "4:13: routes.r.output.fanout: needs at least one endpoint; with an empty list every message would be acknowledged and lost",
    "15-switch-as-input.yaml": '3:12: routes.r.input.switch: "switch" cannot be used on an input: it is for outputs',
    "16-ref-missing.yaml": '3:17: routes.r.input.ref: there is no "nowhere" under "endpoints"',
    "17-batch-size-zero.yaml": "2:15: routes.r.batch_size: must be at least 1",
    "18-csv-header-false.yaml": "3:51: routes.r.input.file.csv: an input with `header: false` needs `columns`",
    "19-id-without-token.yaml": "5:22: routes.r.input.middlewares[0].id: would be the same for all messages: add a token",
    "20-lookup-without-into.yaml": "6:…: routes.r.input.middlewares[0].lookup.into: ",
    "21-transform-two-schemas.yaml": "7:9: routes.r.output.middlewares[0].transform: set either schema or schema_file, not both",
    "22-same-file.yaml": '4:27: routes.r.output.file.path: "in.jsonl" is read by the same route, at routes.r.input.file.path (22-same-file.yaml:3:26)',
    "23-delivery-not-met.yaml": "3:22: routes.r.require: requires effectively_once, but the route is at least once: input.file ",
    "24-unknown-endpoint.yaml": '4:13: routes.r.output.kafak: no plugin offers the endpoint "kafak"',
    "25-yaml-syntax.yaml": "2:3: a closing } is missing; replace line 2 with:",
    "26-memory-no-topic.yaml": "3:12: routes.r.input.memory.topic: missing",
    "27-panic-not-allowed.yaml": '6:22: routes.r.output.middlewares[0].random_panic: injects faults, which needs "allow_fault_injection: true" in the route',
    "28-aggregate-no-store.yaml": "6:…: routes.r.input.middlewares[0].aggregate…store",
    "29-request-no-reply.yaml": '6:7: routes.r.output.request.to: "file" returns no responses as configured',
}


def without_dialect_note(text):
    return re.sub(r"\A.*: read in mq-bridge's dialect, because .*\n", "", text)


def files_of(when):
    return [name for name in WHEN if WHEN[name] == when]


def expected_of(name):
    """What `check` says of a golden file: exit code, warnings, missing endpoints, other errors."""
    return 0 if WHEN[name] == "first" else 2, WARNINGS.get(name, []), MISSING.get(name, set()), REFUSED.get(name, [])


def said(code, text):
    """What `check` has said, in the form of expected_of."""
    warnings, missing, errors = [], set(), []
    for line in text.splitlines():
        if warning := re.match(r"\S+:\d+:\d+: warning: ([^;]*)", line):
            warnings.append(re.sub("[0-9a-f]{72}", "…", warning[1]))
        elif lack := re.match(r'\S+:\d+:\d+: \S+: no plugin offers the endpoint "([\w-]+)";.* [Ll]ooked in ', line):
            missing.add(lack[1])
        else:
            errors.append(line)
    return code, warnings, missing, errors


def finding_of(name):
    """A pattern of all that `check` says of a bad file. Lines with two blanks in front are an excerpt."""
    return r"\A" + re.escape(f"{name}:{BAD[name]}").replace("…", ".*") + r".*\n(  .*\n)*\Z"


class Golden(bridge.Case):
    def setUp(self):
        super().setUp()
        for file in [*GOLDEN.glob("*.yaml"), *GOLDEN.glob("*.json"), *GOLDEN.glob("bad/*.yaml")]:
            shutil.copy(file, self.folder)

    def check(self, name):
        done = self.bridge("check", name, *DIALECT)
        return done.returncode, without_dialect_note(done.stderr)

    def assert_as_expected(self, when):
        for name in files_of(when):
            with self.subTest(name):
                self.assertEqual(said(*self.check(name)), expected_of(name))

    def test_what_is_expected_of_each_file_is_known(self):
        self.assertCountEqual([*files_of("first"), *MISSING, *REFUSED], [p.name for p in GOLDEN.glob("[0-9][0-9]-*")])
        self.assertCountEqual(MISSING, files_of("later"))
        self.assertCountEqual(REFUSED, files_of("never"))
        self.assertCountEqual(BAD, [p.name for p in GOLDEN.glob("bad/*.yaml")])

    def test_files_whose_endpoints_are_there_load(self):
        self.assert_as_expected("first")

    def test_files_of_another_form_are_refused(self):
        self.assert_as_expected("never")

    def test_bad_files_are_refused_at_the_right_place(self):
        for name in BAD:
            with self.subTest(name):
                code, text = self.check(name)
                self.assertEqual(code, 2)
                self.assertRegex(text, finding_of(name))


if __name__ == "__main__":
    bridge.main()
