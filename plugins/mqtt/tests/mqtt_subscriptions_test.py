"""Filters that change between runs, and the capabilities that a broker announces."""

import base64
import glob
import hashlib
import json
import unittest

import bridge
import mqtt_case
import proxy
import routes
import servers
from routes import file, route

CONNECT, CONNACK, SUBACK = 0x10, 0x20, 0x90


class ChangedFilters(mqtt_case.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Mosquitto())

    def source(self, *filters: str, **options: object) -> dict[str, object]:
        return self.server.input(self.name, topic=[name.replace("a/", f"{self.name}/") for name in filters], **options)

    def publish(self, *levels: str) -> None:
        client, _ = self.paho_client()
        for level in levels:
            client.publish(f"{self.name}/{level}", level, 1).wait_for_publish()

    def test_queued_and_new_messages_arrive_once(self) -> None:
        for number, (first, then, queued, new) in enumerate(
            (
                ("a/1", "a/#", ["1"], ["1", "2"]),
                ("a/1", "$share/g/a/1", ["1"], ["1"]),
                ("$share/g/a/1", "a/1", ["1"], ["1"]),
                ("a/#", "a/1", ["1"], ["1"]),
                ("a/#", "b/#", [], []),
            )
        ):
            with self.subTest(first=first, then=then):
                self.name += str(number)
                options = {"protocol": "v3"} if number == 0 else {}
                self.drain_again(self.source(first, **options))
                self.publish(*queued)
                self.assertEqual(self.drain_again(self.source(then, **options)), (queued, {}))
                self.publish("1", "2")
                self.assertEqual(self.drain_again(self.source(then, **options)), (new, {}))

    def test_a_message_that_was_queued_for_a_removed_filter_is_not_lost(self) -> None:
        self.drain_again(self.source("a/1", "a/2"))
        self.publish("1", "2")
        self.assertEqual(self.drain_again(self.source("a/1")), (["1", "2"], {"messages_outside_filters": 1}))

    def test_many_filters_are_removed_and_each_is_logged_once(self) -> None:
        self.drain_again(self.source(*(f"a/{number}" for number in range(100))))
        for count in (99, 0):
            running = self.resume(self.source("a/0"), None, "--drain")
            self.assertEqual((running.end(), running.text.count("unsubscribed from")), (0, count), running.text)
        self.publish("0", "1", "99")
        self.assertEqual(self.drain_again(self.source("a/0")), (["0"], {}))

    def test_a_check_leaves_the_filters_of_an_existing_session_alone(self) -> None:
        self.drain_again(self.source("a/1"))
        self.assertEqual(self.check(self.source("a/#"), None, "--connect", "--strict").returncode, 0)
        self.publish("1", "2")
        self.assertEqual(self.drain_again(self.source("a/1")), (["1"], {}))

    def test_a_reload_removes_a_filter(self) -> None:
        running = self.until_state(self.resume(self.source("a/1")))
        path = self.folder / "kept.json"
        path.write_text(path.read_text().replace(f"{self.name}/1", f"{self.name}/2"))
        self.command("reload")
        self.assertTrue(running.wait_for(f'unsubscribed from "{self.name}/1"'))
        self.publish("1", "2")
        self.until_delivered(running, "2")
        self.assertEqual(self.lines(), ["2"])

    def test_a_session_without_a_record_keeps_its_messages_and_can_be_cleaned(self) -> None:
        """Releases up to 0.4.0 wrote no record of the filters."""
        self.drain_again(self.source("a/1", "a/2"))
        self.state_file("filters-*").unlink()
        self.publish("1")
        self.assertEqual(self.drain_again(self.source("a/1")), (["1"], {}))
        self.publish("2")
        running = self.resume(self.source("a/1"), None, "--drain")
        self.assertEqual((running.end(), "add a filter for that topic" in running.text), (1, True), running.text)
        self.assertEqual(self.drain_again(self.source("a/1", "a/2")), (["2"], {}))
        self.drain_again(self.source("a/1"))
        self.publish("1", "2")
        self.assertEqual(self.drain_again(self.source("a/1")), (["1"], {}))

    def test_an_input_leaves_the_session_of_another_route_with_its_name_alone(self) -> None:
        plant, billing = (self.source(name, client_id=None) for name in ("a/plant", "a/billing"))
        self.drain_again(plant)
        self.publish("plant", "plant", "plant")
        running = self.drain(billing, file("billing"), code=1)
        self.assertRegex(running.text, f'session "mq-bridge-r" .* topic .{self.name}/plant.* its own client_id')
        self.publish("billing")
        self.assertEqual((self.lines("billing"), self.drain_again(plant)), ([], (["plant"] * 3, {})))

    def test_the_backlog_of_a_removed_filter_outlasts_the_run_that_unsubscribes(self) -> None:
        self.drain_again(self.source("a/1", "a/2"))
        self.publish("2")
        self.stall(self.source("a/1"), 1).close()
        self.state_file("filters-*").write_text(f"{self.name}/1\n")  # as after the broker's confirmation
        self.assertEqual(self.drain_again(self.source("a/1")), (["2"], {"messages_outside_filters": 1}))

    def test_a_retained_message_is_delivered_once(self) -> None:
        client, _ = self.paho_client()
        client.publish(f"{self.name}/door", "open", 1, retain=True).wait_for_publish()
        for protocol in ("v5", "v3"):
            with self.subTest(protocol):
                source = self.source("a/door", protocol=protocol, client_id=self.name + protocol)
                self.stall(source, 1).close()
                self.assertEqual(set(self.drain_again(source)[0]), {"open"})
                self.assertEqual(self.drain_again(source)[0], [])

    def test_a_check_takes_nothing_from_a_running_route(self) -> None:
        _, wills = self.paho_client(f"{self.name}/status")
        will = {"last_will": {"topic": f"{self.name}/status", "payload": "offline"}}
        ends = self.source("a/1", **will), self.server.output(f"{self.name}/out", client_id=f"{self.name}-out", **will)
        client, copies = self.paho_client(f"{self.name}/out")
        running = self.until_state(self.resume(*ends))
        done = self.check(*ends, "--connect")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        client.publish(f"{self.name}/1", "x", 1)
        self.until(lambda: copies)
        self.stop(running)
        self.assertNotIn("taken over", running.text)
        self.assertEqual(wills, [])

    def test_a_message_that_has_expired_is_a_dead_letter(self) -> None:
        _, copies = self.paho_client(self.name)
        rows = [{"message_id": 1, "payload": year, "metadata": {"expiry": f"{year}-01-01T00:00:00Z"}} for year in ("2020", "2099")]
        self.write("backup", "".join(json.dumps(row) + "\n" for row in rows))
        running = self.drain(file("backup", format="envelope_text"), self.server.output(self.name), code=3)
        self.assertIn("expired at 2020", str(self.dead_letters(running)))
        self.until(lambda: [copy.payload for copy in copies] == [b"2099"])

    def test_damaged_lines_of_the_record_are_ignored(self) -> None:
        self.drain_again(self.source("a/1"))
        self.state_file("filters-*").write_bytes(b"\0\0\xff\n\n#/+x\n" + f"{self.name}/1\n".encode())
        self.drain_again(self.source("a/2"))
        self.publish("1", "2")
        self.assertEqual(self.drain_again(self.source("a/2")), (["2"], {}))

    def test_a_new_session_is_logged_once(self) -> None:
        for is_new in (True, False):
            running = self.resume(self.source("a/1"), None, "--drain")
            self.assertEqual((running.end(), f'created the session "{self.name}"' in running.text), (0, is_new), running.text)


class Capabilities(mqtt_case.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Mosquitto("max_qos 1"))

    def setUp(self) -> None:
        super().setUp()
        self.link = self.enterContext(proxy.Proxy())
        self.link.target = self.server.port
        self.url = self.server.url(port=self.link.port)

    def announce(self, item: bytes) -> None:
        """Adds a property that Mosquitto 2.0 cannot be configured to send."""

        def rewrite(data: bytes) -> bytes:
            if data[0] != CONNACK:
                return data
            return bytes([CONNACK, data[1] + len(item), data[2], data[3], data[4] + len(item)]) + item + data[5:]

        self.link.rewrite = rewrite

    def test_a_filter_that_the_broker_does_not_support_fails_the_route_and_the_check(self) -> None:
        for item, topic, reason in ((b"\x2a\0", "$share/g/a", "shared subscriptions"), (b"\x28\0", "a/+", "wildcards")):
            with self.subTest(reason):
                self.announce(item)
                source = self.server.input(self.name, url=self.url, topic=["plain", topic])
                self.assert_cannot_connect(source, None, f"does not support {reason}")
                self.assertIn(f'does not support {reason}, so "{topic}"', self.drain(source, None, code=1).text)
                self.drain(self.server.input(self.name, url=self.url), None)

    def test_a_session_does_not_expire_unless_its_subscription_is_shared(self) -> None:
        packets: list[bytes] = []
        self.link.rewrite = lambda data: packets.append(data) or data
        for topic, seconds in (("a", 0xFFFFFFFF), ("$share/g/a", 3600)):
            packets.clear()
            source = self.server.input(f"{self.name}{seconds}", url=self.url, topic=topic)
            self.drain(source, None)
            self.assertEqual(packets[0][0], CONNECT)
            self.assertIn(b"\x11" + seconds.to_bytes(4, "big"), packets[0])
            self.assertEqual("expires after an hour" in self.check(source, None).stdout, seconds == 3600)

    def test_a_shortened_session_expiry_gets_a_warning_if_the_route_asks_for_more(self) -> None:
        self.announce(b"\x11" + (60).to_bytes(4, "big"))
        source = self.server.input(self.name, url=self.url)
        self.assertRegex(self.drain(source, None).text, "info.*keeps the session for only 60 seconds")
        self.assertRegex(self.drain(source, None, require=["at_least_once"]).text, "warning.*keeps the session for only 60 seconds")
        self.assertNotIn("for only", self.drain(self.server.input(self.name, url=self.url, session_expiry="1m"), None).text)

    def test_the_check_finds_a_qos_above_the_maximum(self) -> None:
        self.assert_cannot_connect({"static": "x"}, self.server.output(self.name, qos=2), "does not support qos: 2; set qos: 1")

    def test_a_refused_subscription_is_named(self) -> None:
        self.link.rewrite = lambda data: data[:-1] + b"\x87" if data[0] == SUBACK else data
        source = self.server.input(self.name, url=self.url, topic=["open", "closed"])
        self.assert_cannot_connect(source, None, 'refuses the subscription to "closed": Not authorized')
        self.assertIn('refuses the subscription to "closed"', self.drain(source, None, code=1).text)


class RefusedFilters(mqtt_case.Case):
    """Mosquitto refuses subscriptions only with its dynamic security plugin."""

    @classmethod
    def setUpClass(cls) -> None:
        libraries = glob.glob("/usr/lib/*/mosquitto_dynamic_security.so")
        if not libraries:
            raise unittest.SkipTest("runs with Debian's Mosquitto, which has the dynamic security plugin")
        salt = b"twelve bytes"
        digest = hashlib.pbkdf2_hmac("sha512", b"secret", salt, 101)
        login = {"password": base64.b64encode(digest).decode(), "salt": base64.b64encode(salt).decode(), "iterations": 101}
        user = login | {"roles": [{"rolename": "reader"}]}
        rules = {
            "defaultACLAccess": {"publishClientSend": True, "publishClientReceive": True, "subscribe": False, "unsubscribe": True},
            "roles": [{"rolename": "reader", "acls": [{"acltype": "subscribePattern", "topic": "open/#", "allow": True}]}],
            "clients": [user | {"username": "any"}, user | {"username": "bound", "clientid": "bound"}],
        }
        server = servers.Mosquitto().use_oldest()
        (server.folder / "rules.json").write_text(json.dumps(rules))
        (server.folder / "extra.conf").write_text(f"plugin {libraries[0]}\nplugin_opt_config_file {server.folder}/rules.json\n")
        cls.server = cls.enterClassContext(server)

    def assert_check_agrees_with_run(self, forbidden: str) -> None:
        topic = f"open/{self.name}"
        allowed = self.server.input(self.name, topic=topic, username="any", password="secret")
        refused = self.server.input(self.name, topic=[topic, forbidden], username="any", password="secret")
        self.drain_again(allowed)
        client, _ = self.paho_client()
        for payload in routes.numbers(50):
            client.publish(topic, payload, 1).wait_for_publish()
        self.assertEqual(self.check(allowed, None, "--connect", "--strict").returncode, 0)
        done = self.check(refused, None, "--connect")
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(f'refuses the subscription to "{forbidden}": Not authorized'.replace("/g/", "/g-check/"), done.stdout)
        self.assertEqual(self.drain_again(allowed), (routes.numbers(50), {}))

    def test_the_check_fails_behind_queued_messages_and_consumes_none(self) -> None:
        self.assert_check_agrees_with_run("closed")

    def test_the_check_does_not_fall_back_to_the_only_client_id_of_a_user(self) -> None:
        source = self.server.input("bound", topic="open/bound", username="bound", password="secret")
        self.assert_cannot_connect(source, None, 'connects as "bound-check".*allow this one too')
        self.drain_again(source)

    def test_the_same_for_a_filter_that_is_allowed_only_without_sharing(self) -> None:
        self.assert_check_agrees_with_run("$share/g/open/1")


@routes.only_newest(servers.Rabbit)
class RabbitMq(mqtt_case.Case):
    def test_a_shared_subscription_is_refused_and_a_long_expiry_is_reported(self) -> None:
        port = servers.free_port()
        server = servers.Rabbit(f"mqtt.listeners.tcp.1 = 127.0.0.1:{port}")
        server.environ = {"MQB_RABBITMQ_PLUGINS": "rabbitmq_mqtt"}
        self.enterContext(server)
        options = {"url": f"mqtt://127.0.0.1:{port}", "topic": "site/#", "session_expiry": "7d"}
        self.assert_cannot_connect({"mqtt": options | {"topic": "$share/g/site/#"}}, None, "does not support shared subscriptions")
        running = self.until_state(self.host(r=route({"mqtt": options}, file("out"))))
        self.assertTrue(running.wait_for("keeps the session for only 86400 seconds"))


if __name__ == "__main__":
    bridge.main()
