"""Error classes, replaced keys and endpoint settings of SQS and S3, on scripted loopback stand-ins."""

import json
import os
from unittest import mock

import bridge
import databases
from aws_stub import Stub
from routes import Case, file, numbers, route


class ReplacedKeys:
    """The test class provides `endpoint`, `accept` and `refuse`."""

    def write_key(self, key):
        path = self.write("keys.new", f"[default]\naws_access_key_id={key}\naws_secret_access_key=s\n")
        return path.replace(self.folder / "keys")

    def test_a_refused_key_is_read_again(self):
        for code in ("InvalidAccessKeyId", "AccessDenied"):

            def script(call, code=code):
                if "Credential=NEW/" in call.headers["authorization"]:
                    return self.accept(call)
                self.write_key("NEW")
                return self.refuse(call, code, 403)

            with mock.patch.dict(os.environ, AWS_SHARED_CREDENTIALS_FILE=str(self.write_key("OLD"))):
                self.assert_delivered(self.send(["x"], self.endpoint(script, {})).ledgers()["r"], 1)

    def test_the_output_waits_for_a_key_that_is_replaced_after_its_revocation(self):
        accepted = []

        def script(call):
            if "Credential=OLD/" in call.headers["authorization"]:
                return self.refuse(call, "InvalidClientTokenId", 403)
            self.accept(call)
            return accepted.append(call.body)

        self.enterContext(mock.patch.dict(os.environ, AWS_SHARED_CREDENTIALS_FILE=str(self.write_key("OLD"))))
        running = self.host(r=route(self.append(["x"]), self.endpoint(script, {}), max_deliveries=1))
        self.assertTrue(running.wait_for("InvalidClientTokenId"))
        self.write_key("NEW")
        self.until(lambda: accepted or running.process.poll() is not None)
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["delivered"], 1)


class Sqs(ReplacedKeys, Case):
    created = "1"

    def endpoint(self, script, login=databases.Aws.login, queue="q"):
        def with_attributes(call):
            if call.action == "GetQueueAttributes":
                return call.reply({"Attributes": {"CreatedTimestamp": self.created}})
            return script(call)

        self.stub = self.enterContext(Stub(with_attributes))
        return {"aws": {"queue_url": f"{self.stub.url}/1/{queue}", "endpoint_url": self.stub.url} | login}

    def accept(self, call):
        call.accept_all()

    def refuse(self, call, code, status):
        call.refuse(code, status)

    def test_only_a_code_about_the_message_blames_it(self):
        for code, exit_code, dead_letters in (("InvalidAction", 1, 0), ("NewKindOfError", 1, 0), ("InvalidMessageContents", 0, 1)):
            running = self.drain(file(self.write("in", "x\n")), self.endpoint(lambda call, code=code: call.refuse(code)), exit_code)
            self.assertEqual((len(self.dead_letters(running)), code in running.text), (dead_letters, True))

    def test_the_endpoint_of_a_profile_is_used(self):
        """A program that ignores the profile sends to queue_url, which is a stand-in too."""
        target = self.endpoint(self.accept)
        del target["aws"]["endpoint_url"]
        for settings in ("endpoint_url = {}", "services = mine\n[services mine]\nsqs =\n  endpoint_url = {}"):
            private = self.enterContext(Stub(self.accept))
            config = self.write("config", "[default]\n" + settings.format(private.url))
            with mock.patch.dict(os.environ, AWS_CONFIG_FILE=str(config), AWS_ENDPOINT_URL=""):
                self.send(["x"], target)
            self.assertEqual((len(self.stub.seen), [call.action for call in private.seen][-1:]), (0, ["SendMessageBatch"]))

    def test_throttling_blames_no_message_and_keeps_the_order_of_a_fifo_queue(self):
        stored = []

        def script(call):
            if len(self.stub.seen) in (3, 4, 5, 8):
                return call.refuse("RequestThrottled", 403)
            stored.extend(entry["MessageBody"] for entry in call.arguments["Entries"])
            return call.accept_all()

        running = self.send(numbers(100), self.endpoint(script, queue="q.fifo"), max_deliveries=1)
        self.assertEqual((stored, self.dead_letters(running)), (numbers(100), []))

    def send_in_groups(self, count, groups, failure=lambda _: False, **options):
        """The numbers that an ordered route stores. `failure` decides for each entry."""
        stored = []

        def script(call):
            results = {"Successful": [], "Failed": []}
            for entry in call.arguments["Entries"]:
                number = json.loads(entry["MessageBody"])["n"]
                if failure(number):
                    results["Failed"].append({"Id": entry["Id"], "Code": "InternalError", "SenderFault": False})
                else:
                    results["Successful"].append({"Id": entry["Id"]})
                    stored.append(number)
            call.reply(results)

        target = self.endpoint(script, queue="q.fifo")
        target["aws"]["message_group_id"] = "${payload:g}"
        lines = [json.dumps({"n": n, "g": n % groups}) for n in range(count)]
        self.running = self.send(lines, target, require=["ordered"], reconnect_interval="20ms", **options)
        return stored

    def test_an_ordered_route_batches_across_groups(self):
        self.assertEqual(self.send_in_groups(300, 300), list(range(300)))
        self.assertLess(len(self.stub.seen), 45)

    def test_an_ordered_route_warns_of_a_single_group(self):
        def script(call):
            call.reply({"Successful": [{"Id": entry["Id"]} for entry in call.arguments["Entries"]]})

        self.assertIn(
            "one per request; set key", self.send(['{"n":1}'], self.endpoint(script, queue="q.fifo"), order_by="${payload:n}").text
        )

    def test_a_failed_entry_is_not_overtaken_in_its_group(self):
        failures = {4: 1, 20: 2, 21: 1, 40: 1000}

        def fails(number):
            failures[number] = failures.get(number, 0) - 1
            return failures[number] >= 0

        stored = self.send_in_groups(60, 3, fails, max_deliveries=3, batch_size=16)
        for group in range(3):
            self.assertEqual([n for n in stored if n % 3 == group], [n for n in range(group, 60, 3) if n != 40])
        self.assertEqual(len(self.dead_letters(self.running)), 1)

    def test_status_500_for_one_entry_costs_the_others_no_attempt(self):
        def script(call):
            entries = call.arguments["Entries"]
            if any(entry["MessageBody"] == "bad" for entry in entries):
                return self.refuse(call, "InternalFailure", 500)
            return call.reply({"Successful": [{"Id": entry["Id"]} for entry in entries]})

        ledger = self.send(["a", "bad", "b"], self.endpoint(script), max_deliveries=1).ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 1))

    def test_status_500_for_every_request_is_an_outage(self):
        def script(call):
            return self.refuse(call, "InternalFailure", 500) if len(self.stub.seen) < 30 else call.accept_all()

        running = self.send(numbers(3), self.endpoint(script), max_deliveries=1, reconnect_interval="20ms")
        self.assertEqual((running.ledgers()["r"]["delivered"], self.dead_letters(running)), (3, []))

    def test_only_a_fifo_queue_is_ordered(self):
        for queue, verdict in (("q", ", not ordered"), ("q.fifo", ", ordered")):
            routes = {"r": route(self.endpoint(None, queue=queue), file("out"), require=["ordered"])}
            done = self.bridge("check", self.write("r.json", json.dumps({"routes": routes})))
            self.assertEqual((done.returncode, verdict in done.stdout), (0, True), done.stdout + done.stderr)

    def test_a_recreated_queue_is_one_gap(self):
        routes = self.write("r.json", json.dumps({"routes": {"r": route(self.endpoint(lambda call: call.reply({})), None)}}))
        for created, counts in (("1", {}), ("2", {"source_gaps": 1}), ("2", {})):
            self.created = created
            running = self.start("run", "--drain", routes)
            self.assertEqual((running.end(), self.counts(running)), (3 if counts else 0, counts), running.text)


class S3(ReplacedKeys, Case):
    def endpoint(self, script, login=databases.Aws.login):
        self.stub = self.enterContext(Stub(lambda call: script(call) if call.command == "PUT" else call.reply("<ListBucketResult/>")))
        return {"object_store": {"url": "s3://bucket/p", "format": "lines", "endpoint_url": self.stub.url} | login}

    def accept(self, call):
        call.reply()

    def refuse(self, call, code, status):
        call.reply(f"<Error><Code>{code}</Code></Error>", status)

    def test_a_denied_prefix_fails_alone(self):
        target = self.endpoint(lambda call: self.refuse(call, "AccessDenied", 403) if "/denied/" in call.path else call.reply())
        target["object_store"]["key_prefix"] = "${payload:p}"
        lines = [json.dumps({"p": prefix}) for prefix in ("a", "denied", "z")]
        ledger = self.send(lines, target, max_deliveries=2).ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 1))

    def test_a_bad_digest_and_a_temporary_redirect_are_retried(self):
        errors = [("BadDigest", 400), ("TemporaryRedirect", 307)]
        running = self.send(["x"], self.endpoint(lambda call: self.refuse(call, *errors.pop()) if errors else call.reply()))
        self.assertEqual((running.ledgers()["r"]["delivered"], errors), (1, []))

    def test_a_redirect_changes_the_region_but_not_the_server(self):
        other = self.enterContext(Stub(self.accept))

        def script(call):
            call.send_response(200 if "/eu-west-1/" in call.headers["authorization"] else 307)
            for name, value in (("location", other.url), ("x-amz-bucket-region", "eu-west-1"), ("content-length", "0")):
                call.send_header(name, value)
            call.end_headers()

        self.assertEqual((self.send(["x"], self.endpoint(script)).ledgers()["r"]["delivered"], other.seen), (1, []))

    def test_an_ordered_route_writes_whole_batches_in_order_through_throttling(self):
        objects = {}

        def script(call):
            if len(self.stub.seen) <= 5:
                return self.refuse(call, "SlowDown", 503)
            objects[call.path] = call.body.decode()
            return call.reply()

        self.send(numbers(100), self.endpoint(script), require=["ordered"], batch_size=10, max_deliveries=1)
        self.assertEqual("".join(objects[key] for key in sorted(objects)).split(), numbers(100))
        self.assertLessEqual(len(objects), 10)


if __name__ == "__main__":
    bridge.main()
