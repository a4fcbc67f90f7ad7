"""SQS and SNS on moto, which checks signatures, and scripted faults and credential sources on a loopback stand-in."""

import calendar
import collections
import datetime
import json
import os
import re
import subprocess
import time
import urllib.parse
from unittest import mock

import bridge
import bridging
import databases
import durable
from aws_stub import Stub
from routes import Case, file, numbers, route


class Emulated(durable.Queue, bridging.Destinations, Case):
    forbidden_values = ("a/b", "a b", "missing")

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Moto())

    def test_nothing_is_acknowledged_before_the_output_has_it(self):
        source, target = self.prepare()
        self.send(numbers(20), target)
        self.assertGreaterEqual(self.lag_while_stalled(source)["messages"], 10)
        self.assert_all(self.received(source), numbers(20))

    def test_at_least_once_reports_a_short_retention(self):
        url = self.server.create_queue(self.name, MessageRetentionPeriod="60")
        running = self.drain({"aws": self.server.service_options() | {"queue_url": url}}, None, require=["at_least_once"])
        self.assertIn("MessageRetentionPeriod of 60 s", running.text)

    def test_a_wrong_signature_and_a_missing_queue_fail_the_route(self):
        self.assert_fails(self.append(["x"]), self.server.output(self.name, secret_key="S3cr3t"), "SignatureDoesNotMatch")
        self.assert_fails(self.server.input(self.name, queue="none"), None, "DoesNotExist|NonExistentQueue")

    def test_attributes_and_binary_payloads_survive_and_what_cannot_is_counted(self):
        metadata = {f"k{n:02}": "é" for n in range(11)} | {"a b": "x", "aws.x": "x", "empty": ""}
        running = self.send_envelopes(
            [{"payload_base64": "AP8=", "metadata": metadata}], self.server.output(self.name, binary_payload_mode=True)
        )
        self.assertEqual(self.counts(running), {"headers_left_out": 4})
        (got,) = self.received(self.server.input(self.name), "envelope")
        self.assertEqual((got["payload_base64"], sorted(got["metadata"])), ("AP8=", [f"k{n:02}" for n in range(9)] + ["timestamp"]))

    def test_a_message_beyond_a_limit_fails_alone(self):
        url = self.server.create_queue(self.name, MaximumMessageSize="200000")
        target = {"aws": self.server.service_options() | {"queue_url": url}}
        payloads = ["a", "", "\0", "x" * 200_001, "x" * (2 << 20), "y" * 150_000, "z" * 150_000]
        running = self.send_envelopes([{"payload": payload} for payload in payloads], target)
        self.assertEqual((sorted(line[0] for line in self.received(target)), len(self.errors(running))), (["a", "y", "z"], 4))
        self.assertIn("binary_payload_mode", "".join(self.errors(running)))

    def test_a_fifo_queue_keeps_the_order_of_a_group_and_drops_a_repeat(self):
        name = self.name + ".fifo"
        rows = [{"payload": str(n), "metadata": {"key": f"g {n % 2}"}} for n in range(40)]
        for _ in range(2):
            self.send_envelopes(rows, self.server.output(name))
        self.drain(self.server.input(name), file("out") | {"steps": [{"delay": {"delay": "1200ms"}}]})
        got = [int(line) for line in self.lines()]
        self.assertEqual(sorted(got, key=lambda n: n % 2), [*range(0, 40, 2), *range(1, 40, 2)])

    def test_sns_delivers_to_a_subscribed_queue(self):
        sns, source = self.server.client("sns"), self.server.input(self.name)
        topic = sns.create_topic(Name=self.name)["TopicArn"]
        sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=topic.replace(":sns:", ":sqs:"), Attributes={"RawMessageDelivery": "true"})
        target = {"aws": self.server.service_options() | {"topic_arn": topic}}
        self.send_envelopes([{"payload": f"{n} &=+é", "metadata": {"k": "v"}} for n in range(25)], target)
        got = self.received(source, "envelope_text")
        self.assert_all([one["payload"] + one["metadata"]["k"] for one in got], [f"{n} &=+év" for n in range(25)])
        self.assert_fails(self.append(["x"]), {"aws": target["aws"] | {"topic_arn": topic + "x"}}, "NotFound")

    def sqs_messages(self, url):
        sqs = self.server.client("sqs")
        response = sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10, MessageAttributeNames=["All"], AttributeNames=["All"])
        return response.get("Messages", [])

    def subscribed_topic(self, subscription, **options):
        """An output for a topic, and the URL of the queue that it delivers to."""
        sns, url = self.server.client("sns"), self.server.create_queue(self.name)
        topic = sns.create_topic(Name=self.name)["TopicArn"]
        sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=topic.replace(":sns:", ":sqs:"), Attributes=subscription)
        return {"aws": self.server.service_options() | {"topic_arn": topic} | options}, url

    def test_attribute_types_survive_from_queue_to_queue(self):
        texts = {"Number": "12345678901234567890.125", "Number.int": "-7", "String.Array": '["a",1]', "String": "5"}
        attributes = {kind: {"DataType": kind, "StringValue": text} for kind, text in texts.items()}
        attributes |= {kind: {"DataType": kind, "BinaryValue": data} for kind, data in (("Binary", b"abc"), ("Binary.gif", b"\0\xff"))}
        source, target = self.server.create_queue(self.name), self.server.create_queue(self.name + "2")
        self.server.client("sqs").send_message(QueueUrl=source, MessageBody="x", MessageAttributes=attributes)
        self.drain(self.server.input(self.name), self.server.output(self.name + "2"))
        (message,) = self.sqs_messages(target)
        self.assertEqual(message["MessageAttributes"], attributes)

    def test_a_declared_number_matches_a_numeric_filter_policy(self):
        subscription = {"RawMessageDelivery": "true", "FilterPolicy": '{"price": [{"numeric": [">", 10]}]}'}
        target, url = self.subscribed_topic(subscription, attribute_types={"price": "Number"})
        running = self.send_envelopes([{"payload": price, "metadata": {"price": price}} for price in ("9", "nan", "11")], target)
        self.assertEqual([message["Body"] for message in self.sqs_messages(url)], ["11"])
        (error,) = self.errors(running)
        self.assertIn('attribute_types.price: "nan" is not a Number', error)

    def test_a_message_beyond_the_limit_of_its_topic_fails_alone(self):
        target, url = self.subscribed_topic({"RawMessageDelivery": "true"})
        (error,) = self.errors(self.send(["a", "x" * 300_000, "b"], target))
        self.assertIn("InvalidParameter", error)
        self.assertCountEqual([message["Body"] for message in self.sqs_messages(url)], "ab")

    def test_a_template_delays_each_message(self):
        url = self.server.create_queue(self.name, DelaySeconds="900")
        target = {"aws": self.server.service_options() | {"queue_url": url, "delay_seconds": "${payload:wait}"}}
        rows = [json.dumps({"wait": wait}) for wait in (600, 901, -1, 0, 1.5, "soon", 900)]
        errors = self.errors(self.send([*rows, "{}"], target))
        self.assertEqual(["delay_seconds: " in error for error in errors], [True] * 5)
        self.assertEqual([message["Body"] for message in self.sqs_messages(url)], ['{"wait": 0}'])
        counts = self.server.client("sqs").get_queue_attributes(QueueUrl=url, AttributeNames=["All"])["Attributes"]
        self.assertEqual(counts["ApproximateNumberOfMessagesDelayed"], "2")

    def test_a_topic_gets_a_subject_and_a_message_for_each_protocol(self):
        target, url = self.subscribed_topic({}, subject="Order ${payload:default}", message_structure="json")
        self.send(['{"default":"7","sqs":"for the queue"}'], target)
        (envelope,) = [json.loads(message["Body"]) for message in self.sqs_messages(url)]
        self.assertEqual((envelope["Subject"], envelope["Message"]), ("Order 7", "for the queue"))

    def test_transfer_takes_a_uri(self):
        self.server.create_queue(self.name)
        uri = f"aws://{self.name}?{urllib.parse.urlencode(self.server.service_options())}"
        self.write("in", "a\n")
        self.transfer("file://in?format=lines", uri)
        self.assertEqual(self.transfer(uri, "-"), ["a"])


class Scripted(Case):
    errors, assert_fails = durable.Queue.errors, durable.Queue.assert_fails

    def queue(self, script, login=databases.Aws.login, **more):
        def with_attributes(call):
            call.reply({"Attributes": {"VisibilityTimeout": "3"}}) if call.action == "GetQueueAttributes" else script(call)

        self.stub = self.enterContext(Stub(with_attributes))
        return {"aws": {"queue_url": self.stub.url + "/1/q", "endpoint_url": self.stub.url} | login | more}


class Parameters(Scripted):
    def test_a_topic_can_take_more_than_256_kib(self):
        """Moto ignores the MaximumMessageSize of a topic."""
        accepted = "<R><PublishBatchResult><Successful><member><Id>0</Id></member></Successful></PublishBatchResult></R>"
        target = self.queue(lambda call: call.reply(accepted), topic_arn="arn:aws:sns:us-east-1:1:t")
        del target["aws"]["queue_url"]
        self.assertEqual(self.errors(self.send(["x" * 300_000], target)), [])
        self.assertIn(b"Message=" + b"x" * 300_000 + b"&", self.stub.seen[-1].body)

    def test_a_constant_delay_and_a_trace_header_are_sent(self):
        self.send(['{"trace":"1-a-b"}'], self.queue(lambda call: call.accept_all(), delay_seconds=30, trace_header="Root=${payload:trace}"))
        (entry,) = self.stub.seen[-1].arguments["Entries"]
        self.assertEqual(entry["DelaySeconds"], 30)
        self.assertEqual(entry["MessageSystemAttributes"], {"AWSTraceHeader": {"DataType": "String", "StringValue": "Root=1-a-b"}})

    def test_check_refuses_a_parameter_that_the_destination_cannot_take(self):
        for options, error in (
            ({"queue": "q.fifo", "delay_seconds": "${payload:wait}"}, "a FIFO queue cannot delay"),
            ({"queue": "q", "delay_seconds": 901}, "from 0 to 900"),
            ({"topic_arn": "arn:aws:sns:us-east-1:1:t", "delay_seconds": 1}, "only to an SQS queue"),
            ({"queue": "q", "subject": "x"}, "only to an SNS topic"),
            ({"queue": "q", "attribute_types": {"a": "Integer"}}, "expected String, Number or Binary"),
        ):
            path = self.write("routes.json", json.dumps({"routes": {"r": route(file("in"), {"aws": options})}}))
            result = subprocess.run([os.environ["MQB_BINARY"], "check", path], capture_output=True, text=True, check=False)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(error, result.stdout + result.stderr)


class Faults(Scripted):
    def test_each_entry_of_a_batch_has_its_own_outcome(self):
        attempts = collections.Counter()

        def script(call):
            entries = {entry["MessageBody"]: entry["Id"] for entry in call.arguments["Entries"]}
            attempts.update(list(entries))
            is_first = attempts["3"] == 1 and "3" in entries
            failed = [{"Id": entries["1"], "SenderFault": True, "Code": "InvalidMessageContents"}] if "1" in entries else []
            failed += [{"Id": entries["2"], "SenderFault": False, "Code": "RequestThrottled"}] if is_first else []
            accepted = [{"Id": name} for body, name in entries.items() if body != "1" and not (is_first and body in "23")]
            call.reply({"Failed": failed, "Successful": accepted})

        running = self.send(numbers(10), self.queue(script))
        self.assertEqual(attempts, collections.Counter([*numbers(10), "2", "3"]))
        self.assertEqual((running.ledgers()["r"]["delivered"], len(self.errors(running))), (9, 1))

    def test_a_failed_request_repeats_only_its_own_messages(self):
        for fault in (
            lambda call: call.connection.shutdown(2),
            lambda call: call.refuse("RequestThrottled", 403),
            lambda call: call.reply("", 503),
        ):
            attempts = collections.Counter()

            def script(call, fault=fault, attempts=attempts):
                bodies = [entry["MessageBody"] for entry in call.arguments["Entries"]]
                attempts.update(bodies)
                fault(call) if "10" in bodies and attempts["10"] <= 2 else call.accept_all()

            self.assertEqual(self.errors(self.send(numbers(20), self.queue(script))), [])
            self.assertEqual(([attempts[n] for n in numbers(10)], attempts["10"]), ([1] * 10, 3))

    def test_a_request_without_a_response_is_a_possible_duplicate(self):
        bodies = []

        def script(call):
            bodies.extend(entry["MessageBody"] for entry in call.arguments["Entries"])
            call.connection.shutdown(2) if len(bodies) == 1 else call.accept_all()

        running = self.send(["a"], self.queue(script))
        self.assertEqual((bodies, self.counts(running).get("possible_duplicates")), (["a", "a"], 1))

    def test_visibility_is_extended_while_the_output_is_slow(self):
        visible_at, handles, timeouts = dict.fromkeys(numbers(20), 0), collections.Counter(), set()

        def script(call):
            now, entries = time.monotonic(), call.arguments.get("Entries", [])
            if call.action == "ReceiveMessage":
                due = [body for body, at in list(visible_at.items()) if at <= now][:10]
                visible_at.update(dict.fromkeys(due, now + call.arguments["VisibilityTimeout"]))
                handles.update(due)
                time.sleep(0 if due else 0.1)
                return call.reply(
                    {"Messages": [{"MessageId": body, "Body": body, "ReceiptHandle": f"{body} {handles[body]}"} for body in due]}
                )
            if len({entry["Id"] for entry in entries}) < len(entries):
                return call.refuse("BatchEntryIdsNotDistinct")
            for entry in entries:
                body = entry["ReceiptHandle"].split()[0]
                timeouts.add(entry.get("VisibilityTimeout"))
                visible_at[body] = now + entry.get("VisibilityTimeout", 3600)
            return call.accept_all()

        slow = file("out") | {"steps": [{"delay": {"delay": "3500ms"}}]}
        self.drain(self.queue(script, concurrency=1), slow)
        self.assertEqual((sorted(self.lines(), key=int), handles, timeouts), (numbers(20), collections.Counter(numbers(20)), {3, None}))
        self.assertGreater(min(visible_at.values()), time.monotonic() + 3000, "all are deleted")

    def test_a_skewed_clock_is_corrected(self):
        def script(call):
            call.clock_offset = 3600
            signed_at = calendar.timegm(time.strptime(call.headers["x-amz-date"], "%Y%m%dT%H%M%SZ"))
            call.accept_all() if abs(time.time() + 3600 - signed_at) < 300 else call.refuse("InvalidSignatureException", 403)

        running = self.send(numbers(3), self.queue(script))
        self.assertEqual((running.ledgers()["r"]["delivered"], running.text.count("clock differs")), (3, 1))

    def test_denied_access_fails_the_route_and_dead_letters_nothing(self):
        running = self.drain(self.append(["x"]), self.queue(lambda call: call.refuse("AccessDeniedException")), code=1)
        self.assertEqual((self.errors(running), "AccessDenied" in running.text), ([], True))


class Credentials(Scripted):
    """Each provider issues the keys KEY1, KEY2 and so on."""

    def issue(self, lifetime=3600):
        self.issued = getattr(self, "issued", 0) + 1
        expiry = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=lifetime)
        return {"AccessKeyId": f"KEY{self.issued}", "SecretAccessKey": "S3cr3t", "Token": "T0ken", "Expiration": expiry.strftime("%FT%TZ")}

    def sts(self, call):
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in self.issue().items()).replace("Token>", "SessionToken>")
        call.reply(f"<Response><Result><Credentials>{fields}</Credentials></Result></Response>")

    @staticmethod
    def key_of(call):
        return re.search("Credential=(\\w+)/", call.headers["authorization"])[1], call.headers["x-amz-security-token"]

    def key_with(self, options=None, **variables):
        with mock.patch.dict(os.environ, variables):
            running = self.send(["x"], self.queue(lambda call: call.accept_all(), options or {}))
        self.assertNotRegex(running.text, "S3cr3t|T0ken")
        return self.key_of(self.stub.seen[-1])

    def test_options_come_before_the_environment_and_that_before_a_profile(self):
        keys = self.write(
            "keys", "[default]\naws_access_key_id = FILE\naws_secret_access_key = s\n[b]\naws_access_key_id=B\naws_secret_access_key=s"
        )
        files = {"AWS_SHARED_CREDENTIALS_FILE": str(keys)}
        variables = files | {"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s", "AWS_SESSION_TOKEN": "t"}
        self.assertEqual(self.key_with(databases.Aws.login, **variables), ("testkey", None))
        self.assertEqual(self.key_with(**variables), ("ENV", "t"))
        self.assertEqual(self.key_with({"profile": "b"}, **variables), ("B", None))
        self.assertEqual([self.key_with(**files)[0], self.key_with(**files, AWS_PROFILE="b")[0]], ["FILE", "B"])
        self.assert_fails(self.append(["x"]), self.queue(None, {}), "no AWS credentials were found")
        self.assert_fails(self.append(["x"]), self.queue(None, {"profile": "c"}), 'profile "c" does not exist')

    def test_a_role_is_assumed_with_a_web_identity_or_a_source_profile(self):
        sts = self.enterContext(Stub(self.sts))
        identity = {"AWS_ROLE_ARN": "arn:role", "AWS_WEB_IDENTITY_TOKEN_FILE": str(self.write("token", "jwt\n"))}
        self.assertEqual(self.key_with(AWS_ENDPOINT_URL_STS=sts.url, **identity), ("KEY1", "T0ken"))
        self.assertRegex(sts.seen[0].body.decode(), "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Arole.*WebIdentityToken=jwt$")
        config = self.write(
            "config", "[default]\nrole_arn=arn:role\nsource_profile=b\n[profile b]\naws_access_key_id=B\naws_secret_access_key=s"
        )
        self.assertEqual(self.key_with(AWS_ENDPOINT_URL_STS=sts.url, AWS_CONFIG_FILE=str(config)), ("KEY2", "T0ken"))
        self.assertEqual(self.key_of(sts.seen[-1]), ("B", None))

    def test_an_instance_role_is_read_with_a_session_token(self):
        def metadata(call):
            if (call.command, call.path) == ("PUT", "/latest/api/token"):
                return call.reply("session")
            if call.headers["x-aws-ec2-metadata-token"] != "session":
                return call.reply("", 401)
            return call.reply(self.issue() if call.path.endswith("/role") else "role")

        stub = self.enterContext(Stub(metadata))
        self.assertEqual(self.key_with(AWS_EC2_METADATA_DISABLED="false", AWS_EC2_METADATA_SERVICE_ENDPOINT=stub.url), ("KEY1", "T0ken"))

    def container(self, lifetime):
        agent = self.enterContext(
            Stub(lambda call: call.reply(self.issue(lifetime), 200 if call.headers["authorization"] == "pod" else 401))
        )
        variables = {
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": agent.url,
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(self.write("token", "pod")),
        }
        self.enterContext(mock.patch.dict(os.environ, variables))

    def test_container_credentials_are_renewed_before_they_expire(self):
        self.container(lifetime=4)
        running = self.host(r=route(self.append([]), self.queue(lambda call: call.accept_all(), {})))
        self.until(lambda: self.append(["x"]) and self.stub.seen and self.key_of(self.stub.seen[-1])[0] != "KEY1")
        self.stop(running)
        self.assertNotIn("warning", running.text)

    def test_credentials_that_the_service_calls_expired_are_replaced(self):
        self.container(lifetime=3600)
        target = self.queue(lambda call: call.refuse("ExpiredToken", 403) if self.key_of(call)[0] == "KEY1" else call.accept_all(), {})
        self.assert_delivered(self.send(["x"], target).ledgers()["r"], 1)


if __name__ == "__main__":
    bridge.main()
