"""What mqbridge-connect-import reads, prints and refuses. Each printed route must pass `check`."""

import json

import yaml

import bridge
from connect_importing import BYTES, JSON, STRING, STRINGS, Case, properties

BARE_SINK = {"name": "out", "connector.class": "FileStreamSink", "topics": "orders", "file": "out.txt"}
SINK = BARE_SINK | STRINGS
SOURCE = {"name": "in", "connector.class": "FileStreamSource", "topic": "orders", "file": "in.txt"} | STRINGS
WORKER = {"bootstrap.servers": "PLAINTEXT://k1:9092, k2:9092"} | STRINGS
FLOW = {"clusters": "a, b", "a.bootstrap.servers": "a:9092", "b.bootstrap.servers": "b:9092", "a->b.enabled": "true"}
UNCOMMITTED = {"consumer_options": {"isolation.level": "read_uncommitted"}}
MIRROR = "org.apache.kafka.connect.mirror."
CAPTURE = {"connector.class": "MySqlConnector", "database.hostname": "127.0.0.1", "topic.prefix": "p"}
JDBC_SINK = {"connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector", "connection.url": "jdbc:sqlite:d", "topics": "a.b"}
S3_SINK = SINK | {"connector.class": "S3Sink", "s3.bucket.name": "b", "format.class": "io.confluent.connect.s3.format.json.JsonFormat"}
AVRO = {"value.converter": "AvroConverter", "value.converter.schema.registry.url": "http://127.0.0.1:9"}


def resource(kind, name="out", **spec):
    return {"apiVersion": "kafka.strimzi.io/v1beta2", "kind": kind, "metadata": {"name": name}, "spec": spec}


def prefixed(prefix, settings):
    return {prefix + key: value for key, value in settings.items()}


class Files(Case):
    def test_every_form_of_a_connector_gives_the_same_route(self):
        config = {key: value for key, value in SINK.items() if key != "name"}
        body = {"name": "out", "config": config, "tasks": []}
        strimzi = resource("KafkaConnector", config={"topics": "orders", "file": "out.txt"} | STRINGS, **{"class": "FileStreamSink"})
        expected = {
            "require": ["ordered"],
            "on_error": "stop",
            "input": {"kafka": {"url": "${KAFKA_URL}", "topic": "orders", "group": "connect-out"} | UNCOMMITTED},
        }
        first = self.imported(SINK)
        self.assertEqual({key: first["out"][key] for key in expected}, expected)
        texts = [properties(SINK), json.dumps(body, indent=2), yaml.dump_all([resource("KafkaTopic"), strimzi])]
        windows = [text.replace("\n", "\r\n").encode(encoding) for text in texts for encoding in ("utf-8-sig", "utf-16")]
        for form in ([body], {"out": {"info": body}}, {"kind": "List", "items": [strimzi]}, *texts, *windows):
            with self.subTest(form):
                self.assertEqual(self.imported(form), first)
        self.assertEqual(self.run_import("-", stdin=texts[1]).stdout, self.result.stdout)

    def test_a_properties_file_has_the_escapes_and_encoding_of_java(self):
        lines = b"! comment \\\n topics : a,\\\n   b\nfi\\le  \\u20ac\\ud83d\\ude00\xe9\\\\#\n"
        route = self.imported(properties(SINK).encode() + lines)["out"]
        self.assertEqual((route["input"]["kafka"]["topic"], route["output"]["file"]["path"]), (["a", "b"], "€😀é\\#"))

    def test_values_survive_the_route_file(self):
        for path in ("no", "012", "a: b #c", 'it\'s "x"', "a\nb", "{x}", "null"):
            self.assertEqual(self.imported(SINK | {"file": path})["out"]["output"]["file"]["path"], path)

    def test_a_paused_connector_is_disabled(self):
        self.assertIs(self.imported({"config": SINK, "initial_state": "PAUSED"})["out"]["enabled"], False)

    def test_a_bad_file_gets_one_error_with_its_place(self):
        aliases = "a0: &a0 [x]\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}, *a{n}]\n" for n in range(25))
        for name, text, message in (
            ("c.json", '{\n"a": 1\n"b"}', "c.json:3: is not valid JSON"),
            ("c.json", json.dumps(SINK | {"topics": ["a"]}), "c.json: topics: must be a string"),
            ("c.yaml", "kind: x\n---\na: b: c", "c.yaml:3: is not valid YAML"),
            ("c.yaml", yaml.dump(resource("kafkaconnect")), "c.yaml: kind: 'kafkaconnect' is not supported"),
            ("c.yaml", aliases, "c.yaml: has too many values"),
            ("c.yaml", "&a [*a]", "c.yaml: is nested"),
            ("c.yaml", ",", "c.yaml: has no connector.class"),
            ("c", "\nfile=C:\\users", "c:2: \\u needs four"),
            ("c", "", "c: has no connector.class"),
            ("c", "#" * (2 << 20), "c: is larger than 1 MiB"),
        ):
            with self.subTest(message):
                (error,) = self.refused(text, name=name).splitlines()
                self.assertIn(message, error)
        for arguments in ([], ["missing"], ["."], ["--worker"], ["--other"]):
            self.assertEqual(self.run_import(*arguments).returncode, 2)

    def test_all_are_named_and_no_route_is_printed(self):
        errors = self.refused(
            [SOURCE, SINK | {"consumer.override.odd": "sesame", "errors.tolerance": "some"}, {"name": "x", "connector.class": "a.B"}]
        )
        self.assertRegex(errors, r"odd: .*\n.*errors.tolerance: 'some'.*\(connector out\)\n.*a.B is not supported")
        self.assertNotIn("sesame", errors)

    def test_a_workers_property_is_named_with_its_line(self):
        for key in ("producer.partitioner.class", "producer.interceptor.classes", "exactly.once.source.support"):
            self.assertIn(f"worker.properties:4: {key}: ", self.refused(SOURCE, WORKER | {key: "enabled"}))
            self.imported(SINK, WORKER | {key: "enabled"})

    def test_names_that_would_share_variables_are_refused(self):
        self.assertIn("name: gives the same", self.refused([SINK | {"name": "a-b"}, SINK | {"name": "a_b"}]))

    def test_a_pattern_without_an_equivalent_is_refused(self):
        for pattern in ("(?!x).*", "(?i)a", r"\p{L}", "a*+", "[a", "(a", "*"):
            self.assertIn("topics.regex: ", self.refused(SINK | {"topics": "", "topics.regex": pattern}))

    def test_remaining_differences_are_noted(self):
        mongo = STRINGS | {"name": "m", "connection.uri": "mongodb://127.0.0.1", "database": "d", "collection": "c"}
        for content, note in (
            (properties(FLOW), "skips aborted transactions"),
            (mongo | {"connector.class": "MongoSourceConnector"}, "set the position"),
            (mongo | {"connector.class": "MongoSinkConnector", "topics": "t"}, "may already be written"),
        ):
            self.assertIn(note, self.attempt(content).stderr)

    def test_tuning_is_listed(self):
        self.imported(SINK | {"tasks.max": 4}, WORKER | {"plugin.path": "/x", "consumer.max.poll.records": 5})
        notes = ["note: worker: ignored: plugin.path", "note: out: ignored: tasks.max, consumer.max.poll.records"]
        self.assertEqual(self.result.stderr.splitlines(), notes)


class Definitions(Case):
    def test_undefined_properties_and_defaults_change_nothing(self):
        unwrap = {"transforms": "u", "transforms.u.type": "io.debezium.transforms.ExtractNewRecordState"}
        for config, key, value, label in (
            (SINK, "topic.creation.default.partitions", "3", "define them"),
            (SINK, "value.converter.decimal.format", "NUMERIC", "define them"),
            (JDBC_SINK, "primary.key.mode", "record_key", "define them"),
            (JDBC_SINK, "table.name.normalize", "true", "define them"),
            (CAPTURE, "database.includes.list", "a", "define them"),
            (CAPTURE | unwrap, "transforms.u.operation.header", "true", "define them"),
            (CAPTURE | unwrap, "transforms.u.drop.fields.from.key", "false", "ignored"),
            (CAPTURE, "skip.messages.without.change", "false", "ignored"),
        ):
            with self.subTest(key):
                done = self.attempt(config | {key: value})
                self.assertEqual((done.returncode, done.stdout), (0, self.attempt(config).stdout))
                self.assertIn(f"{label}: {key}\n", done.stderr)
        self.assertIn("NO MORE RECORDS", self.attempt(CAPTURE | {"include.schema.changes": "true"}).stdout)

    def test_what_a_class_reads_is_refused(self):
        for config, key in (
            (CAPTURE, "skip.messages.without.change"),
            (CAPTURE, "message.key.columns"),
            (CAPTURE, "database.tinyInt1isBit"),
            (CAPTURE | AVRO, "value.converter.value.schema.id.serializer"),
            (CAPTURE | AVRO, "value.converter.request.header.Authorization"),
            (S3_SINK, "s3.sse.customer.key"),
            (JDBC_SINK, "sql.complex.types.enable"),
            (JDBC_SINK, "connection.ssl"),
            (JDBC_SINK | {"connector.class": "JdbcSinkConnector"}, "primary.key.mode"),
        ):
            self.assertIn(f"{key}: ", self.refused(config | {key: "true"}))

    def test_objects_keep_their_encryption(self):
        for algorithm, wanted in (("AES256", ("AES256", None)), ("aws:kms", (None, "k")), ("", (None, None))):
            done = self.attempt(S3_SINK | {"s3.ssea.name": algorithm, "s3.sse.kms.key.id": "k"})
            output = yaml.safe_load(done.stdout)["routes"]["out"]["output"]["s3"]
            self.assertEqual((output.get("server_side_encryption"), output.get("kms_key_id")), wanted)

    def test_a_partial_route_fails_check_until_it_is_completed(self):
        own = {"transforms": "t", "transforms.t.type": "my.Filter", "transforms.t.key": "sesame"}
        done = self.run_import("-", "--partial", stdin=json.dumps(SINK | own | {"consumer.override.bootstrap.servers": "127.0.0.1:9"}))
        self.assertEqual(done.returncode, 2)
        self.assertNotIn("sesame", done.stdout)
        self.assertIn("routes.out.MISSING", self.bridge("check", self.write("routes.yaml", done.stdout)).stderr)
        text, _, gaps = done.stdout.partition("    MISSING:")
        self.assertIn("transforms.t.type", gaps)
        self.assertIn("transforms[0]: type names my.Filter", self.bridge("check", self.write("routes.yaml", text)).stderr)
        self.assertEqual(self.bridge("check", self.write("routes.yaml", text.replace("my.Filter", "Filter"))).returncode, 0)

    def test_a_partial_route_has_no_refused_secret(self):
        url = "http://ada:sesame,x@127.0.0.1:9"
        for config in (
            {"connector.class": "a.B", "url": url},
            {"connector.class": "ElasticsearchSink", "connection.url": url},
            {"consumer.override.bootstrap.servers": url},
            {"value.converter": "AvroConverter", "value.converter.schema.registry.url": url},
        ):
            done = self.run_import("-", "--partial", stdin=json.dumps(SINK | config))
            self.assertIn("MISSING", yaml.safe_load(done.stdout)["routes"]["out"])
            self.assertNotIn("sesame", done.stdout + done.stderr)


class Worker(Case):
    def test_assumed_converters_are_stated(self):
        self.imported(BARE_SINK | {"value.converter": STRING})
        for text in (self.result.stdout, self.result.stderr):
            self.assertIn("Assumed key.converter=JsonConverter with schemas;", text)

    def test_a_converters_properties_come_from_where_its_class_does(self):
        source = {key: value for key, value in SOURCE.items() if key != "value.converter"}
        plain = {"value.converter.schemas.enable": "false"}
        converter = {"value.converter": JSON}
        with_schemas = self.imported(source, WORKER | converter)
        self.assertNotEqual(self.imported(source, WORKER | converter | plain), with_schemas)
        self.assertEqual(self.imported(source | converter, WORKER | converter | plain), with_schemas)
        self.assertEqual(self.imported(source | plain, WORKER | converter), with_schemas)
        self.assertIn("value.converter.schemas.enable has no effect", self.result.stderr)

    def test_a_connector_overrides_the_workers_client(self):
        worker = WORKER | {"consumer.group.id": "all", "consumer.auto.offset.reset": "latest"}
        kafka = self.imported(SINK | {"consumer.override.group.id": "mine"}, worker)["out"]["input"]["kafka"]
        self.assertEqual(kafka, {"url": "k1:9092,k2:9092", "topic": "orders", "group": "mine", "start": "latest"} | UNCOMMITTED)

    def test_logins_keep_their_mechanism_and_lose_their_secrets(self):
        oauth = {"token_url": "https://idp/t", "client_id": "ada", "client_secret": "${KAFKA_CONSUMER_CLIENTSECRET}"}
        user = {"username": "$$Ada", "password": "${KAFKA_CONSUMER_PASSWORD}"}
        kerberos = {"security.protocol": "sasl_ssl", "sasl.mechanism": "GSSAPI"} | prefixed(
            "sasl.kerberos.", {"principal": "a", "keytab": "/k"}
        )
        for mechanism, options, expected in (
            ("PLAIN", "username=\"$Ada\" password='x username=sesame'", user),
            ("SCRAM-SHA-512", "username = $Ada password=sesame", user | {"consumer_options": {"sasl.mechanism": "SCRAM-SHA-512"}}),
            ("OAUTHBEARER", "clientId=ada clientSecret=sesame extension_pool=p", {"oauth2": oauth, "sasl_extensions": {"pool": "p"}}),
            ("GSSAPI", 'principal=a keyTab="/k"', {"consumer_options": kerberos}),
        ):
            with self.subTest(mechanism):
                sasl = {
                    "mechanism": mechanism,
                    "jaas.config": f"a.Module required {options};",
                    "oauthbearer.token.endpoint.url": "https://idp/t",
                }
                worker = WORKER | {"consumer.security.protocol": "SASL_SSL"} | prefixed("consumer.sasl.", sasl)
                kafka = self.imported(SINK, worker)["out"]["input"]["kafka"]
                self.assertEqual(kafka["consumer_options"].pop("isolation.level"), "read_uncommitted")
                self.assertEqual({key: kafka[key] for key in expected}, expected)
                self.assertNotIn("sesame", self.result.stdout + self.result.stderr)

    def test_the_workers_own_login_is_not_sent_to_another_cluster(self):
        worker = WORKER | {"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN"}
        self.assertIn("password", self.imported(SINK, worker)["out"]["input"]["kafka"])
        self.assertNotIn("password", self.imported(SINK | {"consumer.override.bootstrap.servers": "x:1"}, worker)["out"]["input"]["kafka"])

    def test_different_provider_references_get_different_variables(self):
        route = self.imported(SINK | {"file": "${file:/a/s.properties:p}${file:/b/s.properties:p}${env:DIR}${file:/a/s.properties:p}"})
        self.assertEqual(route["out"]["output"]["file"]["path"], "${S_P}${S_P_2}${DIR}${S_P}")

    def test_a_topic_is_created_with_its_settings(self):
        settings = {"partitions": -1, "replication.factor": 3, "cleanup.policy": "compact", "retention.ms": 60000}
        creation = {f"topic.creation.default.{name}": value for name, value in settings.items()}
        kafka = self.imported(SOURCE | creation)["in"]["output"]["kafka"]
        self.assertEqual((kafka["partitions"], kafka["replication_factor"]), (-1, 3))
        self.assertEqual(kafka["topic_settings"], {"cleanup.policy": "compact", "retention.ms": "60000"})
        self.assertNotIn("create", kafka)

    def test_a_topic_is_not_created_without_the_settings_of_its_group(self):
        groups = {"topic.creation.groups": "g", "topic.creation.g.include": "a.*", "topic.creation.g.cleanup.policy": "compact"}
        self.assertIs(self.imported(SOURCE | groups)["in"]["output"]["kafka"]["create"], False)
        self.assertIn("cannot apply topic.creation.g.cleanup.policy", self.result.stderr)

    def test_a_strimzi_worker_supplies_its_cluster(self):
        tls = {"trustedCertificates": [{"secretName": "ca"}]}
        worker = resource("KafkaConnect", bootstrapServers="k:9093", tls=tls, authentication={"type": "tls"}, config=STRINGS)
        kafka = self.imported(yaml.dump_all([worker, resource("KafkaConnector", config=BARE_SINK)]))["out"]["input"]["kafka"]
        files = {name: f"${{KAFKA_{name.upper()}}}" for name in ("ca_file", "cert_file", "key_file")}
        self.assertEqual((kafka["url"], kafka["tls"]), ("k:9093", {"required": True} | files))


class MirrorMaker(Case):
    def test_each_enabled_flow_is_a_route_that_skips_the_others_copies(self):
        routes = self.imported(
            properties(FLOW | {"b->a.enabled": "true", "topics": "x, y.*", "b->a.topics": "z", "a.security.protocol": "SSL"})
        )
        position = {"exclude": [r"(.*\.)?b\..*"], "mirrormaker_alias": "a"}
        reading = {"url": "a:9092", "group": "mirror-a-to-b", "topic": "^(x|y.*)$", "mirror": position, "tls": {"required": True}}
        writing = {"url": "b:9092", "mirror": {"prefix": "a.", "origin_header": False, "replication_factor": 2}}
        self.assertEqual([routes["a-to-b"][side]["kafka"] for side in ("input", "output")], [reading, writing])
        self.assertEqual(routes["b-to-a"]["input"]["kafka"]["topic"], "^z$")

    def test_all_three_deployments_give_the_same_route(self):
        policy = {"replication.policy.class": MIRROR + "IdentityReplicationPolicy"}
        sync = {"sync.group.offsets.enabled": "true"}
        storage = {"offset.storage.topic": "mirrormaker2-cluster-offsets"}
        dedicated = self.imported(properties(FLOW | policy | sync | storage | {"topics": "t", "groups": "g"}))
        groups = {"groups": ["^g$"], "exclude_groups": ["^(console-consumer-.*|connect-.*|__.*)$"]}
        self.assertEqual(dedicated["a-to-b"]["output"]["kafka"]["mirror"], {"origin_header": False, "replication_factor": 2} | groups)

        a, b = ({"alias": alias, "bootstrapServers": f"{alias}:9092"} for alias in "ab")
        mirror = {
            "sourceConnector": {"config": policy},
            "checkpointConnector": {"config": sync},
            "topicsPattern": "t",
            "groupsPattern": "g",
        }
        older = {"clusters": [a, b], "mirrors": [mirror | {"sourceCluster": "a", "targetCluster": "b"}]}
        for spec in (older, {"target": b, "mirrors": [mirror | {"source": a}]}):
            self.assertEqual(self.imported(yaml.dump(resource("KafkaMirrorMaker2", **spec))), dedicated)

        shared = {"source.cluster.alias": "a", "target.cluster.alias": "b", "source.cluster.bootstrap.servers": "a:9092"} | policy
        connectors = [
            shared | {"name": "a-to-b", "connector.class": MIRROR + "MirrorSourceConnector", "topics": "t"},
            shared | {"name": "groups", "connector.class": MIRROR + "MirrorCheckpointConnector", "groups": "g"} | sync,
        ]
        worker = {"bootstrap.servers": "b:9092", "key.converter": BYTES, "value.converter": BYTES} | storage
        self.assertEqual(self.imported(connectors, worker), dedicated)
        self.assertIn("together with the MirrorSourceConnector", self.refused(connectors[1]))
        self.assertIn("a mirror needs ByteArrayConverter", self.refused(connectors, worker | STRINGS))

    def test_a_worker_on_another_cluster_than_the_target_is_reported(self):
        servers = {"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092"}
        connector = {"connector.class": "MirrorSource"} | servers
        self.assertIn("writes to the source cluster", self.refused(connector, {"bootstrap.servers": "a:9092"}))
        self.imported(connector, {"bootstrap.servers": "c:9092"})
        self.assertIn("differ from target.cluster.bootstrap.servers", self.result.stderr)
        routes = self.imported(connector | {"producer.override.bootstrap.servers": "b:9092"}, {"bootstrap.servers": "a:9092"})
        self.assertEqual(routes["connector"]["output"]["kafka"]["url"], "b:9092")

    def test_new_topics_get_their_settings_without_the_periodic_sync(self):
        self.assertEqual(self.imported(properties(FLOW)), self.imported(properties(FLOW | {"sync.topic.configs.enabled": "false"})))
        self.assertIn("also copies later changes", self.result.stderr)

    def test_equal_names_in_both_directions_keep_the_header_that_prevents_loops(self):
        settings = FLOW | {"b->a.enabled": "true", "replication.policy.class": MIRROR + "IdentityReplicationPolicy"}
        mirrors = [route["output"]["kafka"]["mirror"] for route in self.imported(properties(settings)).values()]
        self.assertEqual(mirrors, [{"replication_factor": 2}] * 2)
        self.assertIn("mqbridge.origin", self.result.stderr)

    def test_an_empty_alias_and_separator_keep_the_names_of_topics(self):
        empty = {"source.cluster.alias": "", "replication.policy.separator": ""}
        servers = {"source.bootstrap.servers": "a:9092", "b.bootstrap.servers": "b:9092"}
        route = self.imported(properties({"clusters": "source, b", "source->b.enabled": "true"} | servers | empty))["source-to-b"]
        self.assertEqual(route["input"]["kafka"]["mirror"], {"mirrormaker_alias": "", "mirrormaker_topic": "mm2-offsets.source.internal"})
        self.assertEqual(route["output"]["kafka"]["mirror"], {"origin_header": False, "replication_factor": 2})
        routes = self.imported(properties(FLOW | {"b->a.enabled": "true"} | empty))
        self.assertEqual([flow["output"]["kafka"]["mirror"] for flow in routes.values()], [{"replication_factor": 2}] * 2)

    def test_a_flow_to_an_unlisted_cluster_is_refused(self):
        self.assertIn("connector:5: a->c.enabled: ", self.refused(properties(FLOW | {"a->c.enabled": "true"})))

    def test_what_changes_the_copies_is_refused(self):
        for key, value in (
            ("replication.policy.class", "my.Policy"),
            ("a->b.transforms", "x"),
            ("b.exactly.once.source.support", "enabled"),
        ):
            self.assertIn(f"connector:5: {key}: ", self.refused(properties(FLOW | {key: value})))
        self.assertIn("enables no flow", self.refused(properties(FLOW | {"a->b.enabled": "false"})))


class DebeziumEngine(Case):
    """The tests of the optional plugin run `check` on such routes."""

    def test_the_connector_keeps_its_own_properties_and_loses_its_secrets(self):
        own = {"topic.prefix": "p", "database.port": "9", "column.exclude.list": "a.b.c"}
        secrets = ("database.password", "driver.keyStorePassword", "schema.history.internal.producer.sasl.jaas.config")
        config = own | dict.fromkeys(secrets, "hidden") | {"name": "c", "tasks.max": "1", "errors.log.enable": "true"}
        expected = {
            "password": "${C_DATABASE_PASSWORD}",
            "start_offsets": "${C_OFFSETS}",
            "properties": own,
            "secret_properties": {"driver.keyStorePassword": "${C_DRIVER_KEYSTOREPASSWORD}"},
        }
        for kind, name in (("sqlserver", "SqlServer"), ("oracle", "OracleConnector"), ("db2", "io.debezium.connector.db2.Db2Connector")):
            done = self.attempt(config | {"connector.class": name})
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(yaml.safe_load(done.stdout)["routes"]["c"]["input"]["debezium"], expected | {"connector": kind})
            self.assertNotIn("hidden", done.stdout + done.stderr)
        for key in ("column.blacklist", "event.processing.failure.handling.mode"):
            self.assertIn(key, self.refused(config | {"connector.class": "Db2", key: "skip"}))


if __name__ == "__main__":
    bridge.main()
