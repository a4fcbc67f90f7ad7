"""The users of the page's section "Permissions", on streams and consumers that an administrator has made."""

import json
import os
import re
import signal
from typing import Any

import bridge
import nats_case
import permissions
import routes
import servers
from nats_case import Options
from routes import file

READER, WRITER = permissions.permission_blocks("nats")
STREAM_INFO = "$JS.API.STREAM.INFO.orders"
LONG_ACK = "$JS.ACK.*.*.orders.billing.>"


def subjects_of(block: str) -> list[str]:
    return re.findall(r'"([^"]+)"', block)


def without(block: str, subject: str) -> str:
    """An empty list would allow everything."""
    return block.replace(f'"{subject}"', '"nothing"')


def allowing(block: str, *subjects: str) -> str:
    return block.replace("publish: [", "publish: [" + "".join(f'"{subject}", ' for subject in subjects))


class Case(nats_case.Case):
    admin_login = {"user": "admin", "password": "admin"}

    def start_server(self, *users: str, has_consumer: bool = True, settings: str = "") -> None:
        """Numbers the users in their order."""
        numbered = [re.sub(r"user: \w+", f"user: user{number}", user) for number, user in enumerate(users)]
        entries = "\n".join(["{user: admin, password: admin}", *numbered])
        self.server = servers.Nats(f"authorization {{users: [\n{entries}]}}\n{settings}")
        self.server.environ.update(READER_PASSWORD="secret", WRITER_PASSWORD="secret")
        self.enterContext(self.server)
        self.add_stream("orders")
        self.add_stream("events")
        if has_consumer:
            self.add_consumer("orders", "billing", "orders.new")
        self.publish("orders.new", "a", "b")

    def source(self, user: int = 0, **more: Any) -> Options:
        login = {"url": self.server.url(), "username": f"user{user}", "password": "secret"}
        return login | {"stream": "orders", "subject": "orders.new"} | more

    def target(self, user: int = 0, **more: Any) -> Options:
        return self.source(user, stream="events", subject="events.orders") | more

    def consumer(self) -> Any:
        return self.administer(lambda api: api.consumer_info("orders", "billing"))

    def assert_names(self, text: str, subject: str) -> None:
        self.assertRegex(text, f'Permissions Violation for (Publish|Subscription) to "{re.escape(subject.removesuffix(">"))}')


class Permissions(Case):
    def test_the_listed_users_run_the_default_route_and_learn_once_what_they_lack(self) -> None:
        self.start_server(READER, WRITER)
        path = self.route_file({"nats": self.source()}, {"nats": self.target(1)})
        self.finish(self.bridge("check", path, "--connect"), 0)
        self.assertEqual((self.consumer().delivered.consumer_seq, self.stored("events")), (0, []))
        text = self.finish(self.bridge("run", path, "--drain", "--state-dir", "kept"), 0)
        self.assertEqual((self.stored("events"), self.consumer().ack_floor.stream_seq), (["a", "b"], 2))
        self.assertEqual((text.count(STREAM_INFO), text.count("$JS.API.STREAM.INFO.events")), (1, 1), text)

    def test_an_input_needs_each_listed_permission(self) -> None:
        subjects = subjects_of(READER)
        subjects.remove(LONG_ACK)
        self.assertEqual(len(subjects), 4)
        self.start_server(*(without(READER, subject) for subject in subjects))
        for user, subject in enumerate(subjects):
            with self.subTest(subject):
                self.assert_names(self.check_input(self.source(user), code=1), subject)
                self.assert_names(self.read(self.source(user), code=1), subject)

    @routes.only_newest(servers.Nats)
    def test_without_the_long_acknowledgement_subjects_the_check_warns_and_nothing_is_delivered(self) -> None:
        self.start_server(without(READER, LONG_ACK), READER, settings="feature_flags {js_ack_fc_v2: true}")
        self.assertIn(LONG_ACK, self.check_input(self.source(0)))
        self.assertNotIn("js_ack_fc_v2", self.check_input(self.source(1)))
        self.read(self.source(1))
        self.assertEqual(self.lines(), ["a", "b"])
        self.publish("orders.new", "c")
        self.assert_names(self.read(self.source(0), code=1), "$JS.ACK._.")
        self.assertEqual(self.lines(), [])

    def test_an_output_needs_each_listed_permission(self) -> None:
        subjects = subjects_of(WRITER)
        self.assertEqual(len(subjects), 2)
        self.start_server(*(without(WRITER, subject) for subject in subjects))
        for user, subject in enumerate(subjects):
            with self.subTest(subject):
                self.assert_names(self.send_lines(self.target(user), "x", code=1), subject)
        self.assertEqual(self.stored("events"), [])

    def test_stream_info_adds_gap_detection_and_templates(self) -> None:
        self.start_server(allowing(READER, STREAM_INFO), WRITER, allowing(WRITER, "$JS.API.STREAM.INFO.events"))
        self.assertNotIn("Violation", self.read(self.source()))
        self.publish("orders.new", "lost")
        self.administer(lambda api: api.purge_stream("orders"))
        self.assertIn("discarded 1 messages", self.read(self.source(), code=3))
        template = "events.${message:payload}"
        self.assert_names(self.send_lines(self.target(1, subject=template), "orders", code=1), "$JS.API.STREAM.INFO.events")
        self.send_lines(self.target(1, subject=template, stream=None), "orders")
        self.send_lines(self.target(2, subject=template), "orders")
        self.assertEqual(self.stored("events"), ["orders", "orders"])

    def test_without_stream_info_a_crash_keeps_the_order(self) -> None:
        self.start_server(READER)
        slow = file("stalled") | {"steps": [{"delay": {"delay": "10m"}}]}
        running = self.start("run", self.route_file({"nats": self.source()}, slow), "--state-dir", "kept")
        self.until(lambda: running.wait_a_moment() and self.consumer().num_ack_pending == 2)
        running.close()
        self.publish("orders.new", "c")
        self.read(self.source(), require=["ordered"])
        self.assertEqual(self.lines(), ["a", "b", "c"])

    def test_without_stream_info_ids_are_stable_and_differ_in_a_recreated_stream(self) -> None:
        def read_ids() -> list[str]:
            self.add_consumer("orders", "billing", "orders.new")
            self.write("ids", "")
            path = self.route_file({"nats": self.source()}, file("ids", format="envelope"))
            self.finish(self.bridge("run", path, "--drain", "--state-dir", "kept"), 0)
            self.administer(lambda api: api.delete_consumer("orders", "billing"))
            return [json.loads(line)["message_id"] for line in self.lines("ids")]

        self.start_server(READER, has_consumer=False)
        first = read_ids()
        self.assertEqual(read_ids(), first)
        self.administer(lambda api: api.delete_stream("orders"))
        self.add_stream("orders")
        self.publish("orders.new", "a", "b")
        self.assertEqual(len(set(first + read_ids())), 4)

    def test_a_change_of_ids_is_reported_once_and_as_a_warning_if_messages_await_redelivery(self) -> None:
        self.start_server(READER, allowing(READER, STREAM_INFO))
        self.assertNotIn("other ids", self.read(self.source()))
        self.assertRegex(self.read(self.source(1)), "info .*now get other ids, because STREAM.INFO was granted")
        self.assertNotIn("other ids", self.read(self.source(1)))
        self.publish("orders.new", "c")
        slow = file("stalled") | {"steps": [{"delay": {"delay": "10m"}}]}
        running = self.start("run", self.route_file({"nats": self.source(1)}, slow), "--state-dir", "kept")
        self.until(lambda: running.wait_a_moment() and self.consumer().num_ack_pending == 1)
        running.close()
        self.assertRegex(self.read(self.source(), require=["ordered"]), "warning .*STREAM.INFO was revoked.* the 1 that await redelivery")
        self.assertNotIn("other ids", self.read(self.source()))

    def test_a_running_input_continues_when_stream_info_is_revoked(self) -> None:
        self.start_server(allowing(READER, STREAM_INFO))
        running = self.start("run", self.route_file({"nats": self.source()}, file("out")), "--state-dir", "kept")
        self.until(lambda: running.wait_a_moment() and self.consumer().ack_floor.stream_seq == 2)
        settings = self.server.folder / "nats.conf"
        settings.write_text(without(settings.read_text(), STREAM_INFO))
        os.kill(int((self.server.folder / "pid").read_text().split()[0]), signal.SIGHUP)
        self.assertTrue(running.wait_for("STREAM.INFO was revoked"), running.text)
        self.publish("orders.new", "c")
        self.until(lambda: running.wait_a_moment() and self.lines() == ["a", "b", "c"])

    def test_consumer_delete_lets_peek_remove_its_consumer(self) -> None:
        peeker = allowing(READER.replace("billing", "*"), STREAM_INFO, "$JS.API.CONSUMER.CREATE.orders.>")
        self.start_server(allowing(peeker, "$JS.API.CONSUMER.DELETE.orders.*"), peeker, has_consumer=False)
        for user in (0, 1):
            uri = f"nats://user{user}:secret@127.0.0.1:{self.server.port}/orders.new?stream=orders"
            text = self.finish(self.bridge("peek", uri), 0)
            consumers = self.administer(lambda api: api.consumers_info("orders"))
            self.assertEqual((len(consumers), text.count("the temporary consumer stays")), (user, user), text)
        self.assert_names(text, "$JS.API.CONSUMER.DELETE.orders.")

    def test_stream_names_lets_an_error_name_the_stream_of_the_subject(self) -> None:
        misspelt = allowing(READER.replace("orders", "odrers"), "$JS.API.STREAM.INFO.odrers")
        self.start_server(misspelt, allowing(misspelt, "$JS.API.STREAM.NAMES"))
        self.assertNotIn("set stream: orders", self.read(self.source(0, stream="odrers"), code=1))
        self.assertIn("set stream: orders", self.read(self.source(1, stream="odrers"), code=1))

    def test_msg_get_lets_an_input_read_messages_from_before_a_subject_transform(self) -> None:
        informed = allowing(READER, STREAM_INFO)
        self.start_server(informed, allowing(informed, "$JS.API.STREAM.MSG.GET.orders"))
        self.update_stream("orders", subject_transform={"src": "orders.>", "dest": "archive.>"})
        self.assert_names(self.read(self.source(), code=1), "$JS.API.STREAM.MSG.GET.orders")
        self.read(self.source(1))
        self.assertEqual(self.lines(), ["a", "b"])

    def test_each_form_of_creation_creates_the_consumer(self) -> None:
        forms = ["CONSUMER.CREATE.orders.billing.>", "CONSUMER.CREATE.orders.billing", "CONSUMER.DURABLE.CREATE.orders.billing"]
        self.start_server(*(allowing(READER, f"$JS.API.{form}") for form in forms), READER, has_consumer=False)
        for user, form in enumerate(forms):
            with self.subTest(form):
                self.assertRegex(self.read(self.source(user, subject="orders.>")), "created the consumer .billing")
                self.assertEqual(self.lines(), ["a", "b"])
                self.administer(lambda api: api.delete_consumer("orders", "billing"))
        text = self.read(self.source(len(forms)), code=1)
        self.assertIn('the consumer "billing" does not exist', text)
        self.assert_names(text, "$JS.API.CONSUMER.CREATE.orders.billing.orders.new")

    def test_each_form_of_creation_creates_a_temporary_consumer(self) -> None:
        forms = ["CONSUMER.CREATE.orders.>", "CONSUMER.CREATE.orders"]
        self.start_server(*(allowing(READER.replace("billing", "*"), f"$JS.API.{form}") for form in forms))
        for user, form in enumerate(forms):
            with self.subTest(form):
                self.read(self.source(user, resume=False))
                self.assertEqual(self.lines(), ["a", "b"])

    def test_a_stream_that_the_user_may_not_create_is_reported_as_missing(self) -> None:
        misspelt = READER.replace("orders", "odrers")
        self.start_server(misspelt, allowing(misspelt, "$JS.API.STREAM.INFO.odrers"))
        for user, operation in enumerate(("INFO", "CREATE")):
            text = self.read(self.source(user, stream="odrers"), code=1)
            self.assertIn('the stream "odrers" does not exist', text)
            self.assert_names(text, f"$JS.API.STREAM.{operation}.odrers")

    def test_users_with_their_own_inbox_prefix(self) -> None:
        self.start_server(READER.replace("_INBOX", "_INBOX_billing"), WRITER.replace("_INBOX", "replies.writer"))
        self.assertIn("set inbox_prefix", self.read(self.source(), code=1))
        self.read(self.source(inbox_prefix="_INBOX_billing"))
        self.assertEqual(self.lines(), ["a", "b"])
        self.send_lines(self.target(1, inbox_prefix="replies.writer"), "x")
        self.send_lines(self.target(1, inbox_prefix="replies.writer", stream=None), "y")
        self.send_lines(self.target(1, inbox_prefix="replies.writer", stream=None, request_reply=True), "z")
        self.assertEqual(self.stored("events"), ["x", "y", "z"])


class ExactlyOnce(Case):
    def test_consumer_list_lets_a_new_group_take_over_the_identity_of_the_stream(self) -> None:
        writer = allowing(READER.replace("billing", "*"), STREAM_INFO, "$JS.API.CONSUMER.CREATE.orders.>")
        self.start_server(allowing(writer, "$JS.API.CONSUMER.LIST.orders"), writer, has_consumer=False)
        label = "mqbridge-incarnation=orders/1"
        self.administer(lambda api: api.add_consumer("orders", durable_name="old", description=label, ack_policy="explicit"))

        def run_group(user: int, group: str) -> tuple[bool, int]:
            source = {"nats": self.source(user, group=group, subject="orders.none")}
            target = {"sqlite": {"url": f"sqlite:{group}.db", "table": "orders", "create": True}}
            path = self.route_file(source, target, require=["exactly_once"])
            text = self.finish(self.bridge("run", path, "--drain", "--state-dir", group), 0)
            description = self.administer(lambda api: api.consumer_info("orders", group)).config.description
            return label in description.split(), text.count("$JS.API.CONSUMER.LIST.orders")

        self.assertEqual(run_group(0, "listing"), (True, 0))
        self.assertEqual(run_group(1, "blind"), (False, 1))
        self.assertEqual(run_group(1, "blind"), (False, 0))


if __name__ == "__main__":
    bridge.main()
