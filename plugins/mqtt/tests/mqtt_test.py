"""mqtt against Mosquitto, in 3.1.1 and 5."""
import json
import socket
import subprocess

from paho.mqtt import client as paho
from paho.mqtt.packettypes import PacketTypes

import bridge
import contract
import proxy
import routes
import servers
from routes import LONG, file, numbers, route


class Mqtt(contract.Contract, routes.Case):
    forbidden_values = ("a/b", "+", "#", "\uffff")

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Mosquitto("max_packet_size 100000"))

    def competitor(self, number):
        return self.server.input(f"$share/g/{self.name}", client_id=f"{self.name}-{number}")

    def after_competitors(self, names):
        """The broker keeps their share for the sessions of those that are away."""
        for name in names:
            self.host(r=route(self.competitor(name), file(name)))

    def subscriber(self, number):
        return self.server.input(self.name, client_id=f"{self.name}-{number}")

    def client(self, topic="none", server=None):
        """Subscribed; `got` has what came."""
        client, granted = paho.Client(protocol=paho.MQTTv5), []
        client.got = []
        client.on_message = lambda _, __, message: client.got.append(message)
        client.on_subscribe = lambda *_: granted.append(True)
        client.connect("127.0.0.1", (server or self.server).port)
        client.subscribe(topic, 1)
        client.loop_start()
        self.addCleanup(client.loop_stop)
        self.addCleanup(client.disconnect)
        self.until(lambda: granted)
        return client

    def test_C034_with_qos_2_and_in_3_1_1(self):
        for fields in ({"qos": 2}, {"protocol": "v3"}):
            with self.subTest(fields):
                source = self.server.input(self.name, **fields)
                self.write("script.log", "")
                running = self.until_state(self.host(r=route(source, self.scripted(*[{"answer": "again"}] * 1000))))
                self.send(numbers(20), self.server.output(self.name, **fields))
                self.until(lambda: [payload for _, payload in self.sends()].count("0") > 3)
                running.close()
                self.assertEqual(self.received(source), numbers(20))

    def test_the_broker_waits_for_longer_than_the_keep_alive(self):
        self.send(["x"], self.prepare()[1])
        running = self.drain(self.server.input(self.name, keep_alive="5s"), self.scripted({"delay_ms": 15000}))
        self.assert_delivered(running.ledgers()["r"], 1)

    def test_C035_a_short_run_loses_nothing_at_its_end(self):
        client, runs = self.client(self.name), 100 if LONG else 10
        for qos in [0, 1] * runs:
            self.send(numbers(5), self.server.output(self.name, qos=qos))
        self.until(lambda: len(client.got) >= 10 * runs)
        self.assertEqual([one.payload.decode() for one in client.got], numbers(5) * 2 * runs)

    def test_C037_client_ids(self):
        same = route(self.server.input(self.name), None)
        running = self.host(a=same, b=same)
        self.assertTrue(running.wait_for(f'client_id: "{self.name}" is used by both (a.input and b|b.input and a).input'))
        running.close()
        own = route(self.server.input(self.name, client_id=None), file("out"))
        running = self.until_state(self.until_state(self.host(one=own, two=own | {"output": file("two")}), name="one"), name="two")
        subprocess.run(["mosquitto_pub", "-h", "127.0.0.1", "-p", str(self.server.port), "-i", "mq-bridge-one", "-c", "-q", "1", "-t", self.name, "-m", "x"], check=True)
        self.assertTrue(running.wait_for('mq-bridge-one.*taken over'))
        self.until_state(running, name="one")
        self.send(["y"], self.server.output(self.name))
        self.until(lambda: "y" in self.lines() and self.lines("two") == ["x", "y"])

    def test_C039_properties_go_through(self):
        source, _ = self.prepare()
        client, sent = self.client(self.name + "-out"), paho.Properties(PacketTypes.PUBLISH)
        wanted = {"ContentType": "text/plain", "ResponseTopic": "back", "CorrelationData": b"\0\xff\x10", "PayloadFormatIndicator": 1,
                  "UserProperty": [("k", "1"), ("k", "2"), ("x", "")]}
        for name, value in (wanted | {"MessageExpiryInterval": 60}).items():
            setattr(sent, name, value)
        client.publish(self.name, "x", 1, properties=sent).wait_for_publish()
        self.drain(source, self.server.output(self.name + "-out", message_id_header="never") | {"steps": [{"delay": {"delay": "5s" if LONG else "2s"}}]})
        self.until(lambda: client.got)
        self.assertEqual({name: getattr(client.got[0].properties, name) for name in wanted}, wanted)
        self.assertIn(client.got[0].properties.MessageExpiryInterval, range(50, 56 if LONG else 59))

    def test_only_a_message_that_is_not_retained_needs_a_subscriber(self):
        server = self.enterContext(servers.Mosquitto())
        self.assertIn("No matching subscribers", self.send(["x"], server.output(self.name)).text)
        self.assertNotIn("No matching subscribers", self.send(["x"], server.output(self.name, retain="always")).text)

    def test_H10_live_only_delivers_no_stored_value(self):
        server = self.enterContext(servers.Mosquitto())
        client = self.client(server=server)
        for number in range(30):  # more than the broker sends without an acknowledgement
            client.publish(f"sensors/{number}", "stored", 1, retain=True).wait_for_publish()
        for protocol in ("v3", "v5"):
            with self.subTest(protocol):
                source = server.input("sensors/+", client_id=protocol, protocol=protocol, live_only=True)
                self.assertEqual(self.received(source), [])
                client.publish("sensors/0", "queued", 1, retain=True).wait_for_publish()
                running = self.until_state(self.host(r=route(source, file(protocol))))
                client.publish("sensors/0", "live", 1, retain=True).wait_for_publish()
                self.until(lambda name=protocol: "live" in self.lines(name))
                self.stop(running)
                self.assertEqual(self.lines(protocol), ["queued", "live"])

    def test_C040_what_is_retained_says_so_and_its_deletion_goes_on(self):
        second, client = self.enterContext(servers.Mosquitto()), self.client()
        client.publish(self.name, "v1", 1, retain=True).wait_for_publish()
        once = self.server.input(self.name, client_id=self.name + "-once")
        target = {"fanout": [second.output(self.name, retain="as_received"), file("out", verbatim=True)]}
        for _ in range(3):
            self.assertEqual([row["metadata"] for row in self.received(self.server.input(self.name, ignore_stored=False), "envelope_text")], [{"mqtt.retain": "true"}])
            self.drain(once, target)
        self.assertEqual((self.lines(), self.received(second.input(self.name, resume=False))), (["v1"], ["v1"]))
        with second.down():
            running = self.host("--drain", r=route(once, target))
            client.publish(self.name, "", 1, retain=True).wait_for_publish()
        self.assertEqual(running.end(), 0, running.text)
        self.drain(once, target)
        self.assertEqual(self.received(second.input(self.name, resume=False), "envelope_text"), [])

    def test_in_3_1_1_metadata_cross_in_an_envelope(self):
        source, client = self.server.input(self.name, protocol="v3"), self.client(self.name)
        self.received(source)
        wrapped = {"message_id": "0199f3ab-0000-7000-8000-000000000001", "payload_base64": "/wA=", "metadata": {"a": "1"}}
        alike = '{"message_id":"1","payload":"x","more":1}'
        self.append(map(json.dumps, [wrapped, {"message_id": 2, "payload": alike}]))
        self.drain(file("in", format="envelope"), self.server.output(self.name, protocol="v3", envelope=True))
        self.until(lambda: len(client.got) == 2)
        self.assertEqual([json.loads(one.payload) for one in client.got], [wrapped, json.loads(alike)])
        first, second = self.received(source, "envelope")
        self.assertEqual((first, second["payload"]), (wrapped, alike))

    def test_what_is_too_large_or_not_permitted_fails_alone(self):
        source, target = self.prepare()
        self.assertRegex(self.dead_letters(self.send(["a", "x" * 100001, "b"], target))[0]["error"], "100001 bytes.*100000")
        self.assertEqual(self.received(source), ["a", "b"])
        for qos in (1, 2):
            self.assertIn("Not authorized", self.dead_letters(self.send(["x"], self.server.output("$SYS/${message:payload}", qos=qos)))[0]["error"])

    def test_a_pre_shared_key(self):
        port = servers.free_port()
        with servers.Mosquitto(f"psk_file {self.write('keys', 'ada:c0ffee00c0ffee')}\nlistener {port} 127.0.0.1\npsk_hint h") as server:
            for key, is_right in (("c0ffee00c0ffee", True), ("c0ffee00c0ffef", False)):
                done = self.check(server.input(self.name, url=server.url(port=port), psk=key, psk_identity="ada"), None, "--connect")
                self.assertEqual(done.returncode == 0, is_right, done.stdout + done.stderr)

    def test_an_older_broker_is_named(self):
        with socket.create_server(("127.0.0.1", 0)) as older:
            running = self.host("--drain", r=route(self.server.input(self.name, url=self.server.url(port=older.getsockname()[1])), None))
            older.settimeout(bridge.PATIENCE)
            with older.accept()[0] as link:
                link.recv(1000)
                link.sendall(b"\x20\2\0\1")  # CONNACK of 3.1.1: unacceptable protocol version
                self.assertEqual(running.end(), 1)
        self.assertIn("protocol: v3", running.text)

    def test_M01_sizes_around_the_limit(self):
        self.assert_sizes_around(100000, *self.prepare(), overhead=120)

    def test_M10_a_message_that_the_library_cannot_read_fails_the_route_with_its_cause(self):
        self.prepare()
        properties = paho.Properties(PacketTypes.PUBLISH)
        properties.UserProperty = [("note", "a_tab")]
        self.client().publish(self.name, "x", 1, properties=properties).wait_for_publish()
        front = self.enterContext(proxy.Proxy())
        front.target, front.rewrite = self.server.port, lambda data: data.replace(b"a_tab", b"a\ttab")  # Mosquitto itself refuses the tab
        running = self.drain(self.server.input(self.name, url=self.server.url(port=front.port)), None, code=1)
        self.assertRegex(running.text, "control character.*protocol: v3.*client_id")
        self.assertEqual(self.received(self.server.input(self.name, protocol="v3")), ["x"])

    def test_M12_a_message_over_message_size_limit_fails_alone(self):
        if servers.Mosquitto.is_newest:
            self.use_current_library("libmosquitto.so.1")
        server = self.enterContext(servers.Mosquitto("message_size_limit 1000"))
        source, target = self.prepare(server=server)
        self.assertEqual(len(self.dead_letters(self.send(["a", "x" * 2000, "b"], target))), 1)
        self.assert_all(self.received(source), ["a", "b"], most_repeats=2)

    def test_M24_a_lost_session_is_counted_and_missing_retention_is_refused(self):
        server = self.enterContext(servers.Mosquitto("persistence false\nretain_available false"))
        running = self.until_state(self.host(r=route(server.input(self.name), None)))
        with server.down():
            self.until_state(running, "reconnecting")
        self.assertTrue(running.wait_for("does not have the session"))
        self.stop(running)
        self.assertEqual(self.counts(running), {"source_gaps": 1})
        self.assertIn("does not support retained messages", self.send(["x"], server.output(self.name, retain="always"), code=1).text)

    def test_F04_a_two_way_bridge_delivers_each_message_once_on_each_side(self):
        other = self.enterContext(servers.Mosquitto())
        sides = {"up": (self.server, other), "down": (other, self.server)}
        plain = {name: route(source.input(self.name), target.output(self.name)) for name, (source, target) in sides.items()}
        self.assertIn("the routes down, up form a cycle", self.bridge("check", self.write("plain.json", json.dumps({"routes": plain}))).stderr)
        guard = {"steps": [{"echo_guard": {"name": "sites"}}]}
        running = self.host(**{name: one | {"input": one["input"] | guard} for name, one in plain.items()})
        clients = [self.client(self.name, server) for server in (self.server, other)]
        for name in sides:
            self.until_state(running, name=name)
        for name, client in zip(sides, clients, strict=True):
            client.publish(self.name, name, 1)
        self.until(lambda: [self.status(running, name)["filtered"] for name in sides] == [1, 1])
        self.until(lambda: all(len(client.got) >= 2 for client in clients))
        self.stop(running)
        self.assertEqual([sorted(one.payload for one in client.got) for client in clients], [[b"down", b"up"]] * 2)
        self.assertNotIn("cycle", running.text)

    def test_Y01_a_dead_letter_has_its_types_and_plain_headers_omit_them(self):
        client = self.client(self.name)
        failing = {"null": {}, "steps": [{"dlq": {"endpoint": self.server.output(self.name)}}, {"transform": "error('no')"}]}
        wide = {f"{number:0100}": "int8" for number in range(700)}
        for types, output in ({"a": "int8"}, self.server.output(self.name)), ({"a": "int8"}, failing), (wide, failing):
            running = self.send(["{}"], output | {"steps": [{"types": types}, *output.get("steps", [])]})
        self.assertRegex(running.text, "mqb.types.*65535 bytes")
        self.until(lambda: len(client.got) == 3)
        headers = [dict(getattr(one.properties, "UserProperty", [])) for one in client.got]
        self.assertEqual([one.get("mqb.types") for one in headers], [None, '{"a":"int8"}', None])

    def test_F08_without_the_envelope_a_device_gets_the_payload(self):
        client = self.client(self.name)
        self.append([json.dumps({"message_id": 1, "payload": "ON", "metadata": {"key": "k", "timestamp": "t"}})])
        running = self.drain(file("in", format="envelope_text"), self.server.output(self.name, protocol="v3"))
        self.until(lambda: client.got)
        self.assertEqual((client.got[0].payload, self.counts(running)), (b"ON", {"headers_left_out": 2}))

    def test_several_filters_and_a_mirror_of_their_topics(self):
        source = self.server.input(self.name, topic=[f"{self.name}/a/#", f"{self.name}/b"])
        self.received(source)
        client = self.client(f"copy/{self.name}/#")
        for topic in ("a/1", "c", "b"):
            client.publish(f"{self.name}/{topic}", topic, 1).wait_for_publish()
        self.drain(source, self.server.output("copy/${metadata:mqb.src.mqtt_topic | raw}"))
        self.until(lambda: len(client.got) == 2)
        self.assertEqual([one.topic for one in client.got], [f"copy/{self.name}/a/1", f"copy/{self.name}/b"])

    def test_E10_a_stop_waits_until_the_broker_has_read_the_acknowledgements(self):
        source, target = self.prepare()
        self.send(numbers(50), target)
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        slow = self.server.input(self.name, url=self.server.url(port=front.port))
        for timeout, is_confirmed in (("20s", True), ("1s", False)):
            running = self.until_state(self.host(r=route(slow, file("out"), shutdown_timeout=timeout)))
            self.until(lambda: len(self.lines()) == 50)
            front.delay = 1.5
            running.process.terminate()
            running.end()
            front.delay = 0
            self.assertEqual("has not confirmed the last acknowledgements" not in running.text, is_confirmed, running.text)
        self.assertEqual(self.received(source), [])

    def test_E10_a_broker_that_exceeds_the_window_is_named(self):
        _, target = self.prepare()
        self.send(numbers(50), target)
        front, window = self.enterContext(proxy.Proxy()), b"\x21\0\5"  # Receive Maximum in CONNECT
        front.target, front.rewrite = self.server.port, lambda data: data.replace(window, b"\x21\1\0", 1) if b"MQTT" in data else data
        front.delay = 0.05  # the messages arrive together
        running = self.drain(self.server.input(self.name, url=self.server.url(port=front.port), max_in_flight=5), None)
        self.assertIn("more unacknowledged messages than max_in_flight allows (5)", running.text)

    def test_E10_a_default_window_larger_than_a_batch_is_checked(self):
        _, target = self.prepare()
        front, window = self.enterContext(proxy.Proxy()), b"\x21\x03\x84"  # a Receive Maximum of 900
        front.target, front.rewrite = self.server.port, lambda data: data.replace(window, b"\x21\x10\0", 1) if b"MQTT" in data else data
        source = self.server.input(self.name, url=self.server.url(port=front.port))
        slow = file("out") | {"steps": [{"delay": {"delay": "200ms"}}]}  # the socket fills meanwhile
        for count, is_exceeded in ((900, False), (4000, True)):
            self.send(numbers(count), target)
            running = self.drain(source, slow)
            self.assertEqual("than max_in_flight allows (900)" in running.text, is_exceeded, running.text)

    def test_E10_acknowledged_messages_do_not_count_towards_the_window(self):
        _, target = self.prepare()
        running = self.until_state(self.host(r=route(self.server.input(self.name, max_in_flight=10), file("out"), batch_size=2)))
        for total in range(5, 30, 5):
            self.send(numbers(5), target)
            self.until(lambda total=total: len(self.lines()) == total)
        self.stop(running)
        self.assertNotIn("than max_in_flight allows", running.text)

    def test_E14_a_request_is_redelivered_until_its_reply_is_confirmed(self):
        self.prepare()
        client, front, swallowed = self.client(self.name + "-replies"), self.enterContext(proxy.Proxy()), []

        def swallow_first_reply(data):
            return b"" if b"the reply" in data and not swallowed and not swallowed.append(data) else data

        front.target, front.rewrite = self.server.port, swallow_first_reply
        properties = paho.Properties(PacketTypes.PUBLISH)
        properties.ResponseTopic = self.name + "-replies"
        client.publish(self.name, "request", 1, properties=properties).wait_for_publish()
        source = self.server.input(self.name, url=self.server.url(port=front.port), connect_timeout="2s")
        running = self.host(r=route(source, {"static": {"body": "the reply"}}))
        self.until(lambda: running.wait_a_moment() and client.got)
        self.assertEqual((len(swallowed), client.got[0].payload), (1, b"the reply"))

    def test_bad_input(self):
        self.assert_refused([("output", {"topic": "a/+"}, "is not valid for publishing"), ("input", {"topic": "a/#/b"}, "is not a valid filter"),
                             ("output", {"protocol": "v3", "request_reply": True}, "needs protocol: v5"), ("input", {"url": "mqtt://a:b"}, "the port must be a number")])


if __name__ == "__main__":
    bridge.main()
