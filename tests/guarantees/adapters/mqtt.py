"""Mosquitto, through Paho."""

import contextlib
import os
import signal
import subprocess
import threading

import bridge
import paho.mqtt.client
import paho.mqtt.publish
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, NO_POSITION, NO_SEQUENCE, SIZE_LIMIT, Endpoint, NotApplicable


def write_users(server, password):
    subprocess.run(["mosquitto_passwd", "-b", "-c", server.folder / "users", "bob", password], check=True)


def serve(link):
    server = servers.Mosquitto(front=link.port)
    settings = f"password_file {server.folder}/users\nmessage_size_limit {SIZE_LIMIT}\nmax_packet_size {2 * SIZE_LIMIT}\n"
    (server.folder / "extra.conf").write_text(settings + "set_tcp_nodelay true\nlog_dest stderr\n")
    write_users(server, FIRST_PASSWORD)
    return server


def over_quota(data):
    """The response "quota exceeded" to each PUBLISH with QoS 1 in these MQTT 5 packets."""
    responses = b""
    while data:
        length_bytes = next(count for count in range(1, 5) if data[count] < 0x80)
        length = sum((byte & 0x7F) << 7 * place for place, byte in enumerate(data[1 : 1 + length_bytes]))
        body = data[1 + length_bytes :][:length]
        if data[0] & 0xF6 == 0x32:
            packet_id = body[2 + int.from_bytes(body[:2], "big") :][:2]
            responses += b"\x40\3" + packet_id + b"\x97"
        data = data[1 + length_bytes + length :]
    return responses


class Session(Endpoint):
    input_row = output_row = "mqtt: {url: m, topic: t}"
    is_main = True
    oversize = SIZE_LIMIT + 1000  # the server does not announce this limit
    expire = NO_SEQUENCE
    restore = NO_POSITION
    full = NotApplicable("Mosquitto drops messages for a full session, and still confirms them")
    options = {}

    def create(self):
        if self.cell.side == "output":
            self.subscribe()

    def subscribe(self):
        subscribed = threading.Event()
        client = paho.mqtt.client.Client(self.name + "-reader", clean_session=False)
        client.on_message = lambda _client, _data, message: self.arrived.append(message.payload)
        client.on_subscribe = lambda *_: subscribed.set()
        client.reconnect_delay_set(0.1, 0.5)
        client.connect("127.0.0.1", self.server.port)
        client.subscribe(self.name, qos=1)
        client.loop_start()
        self.cell.addCleanup(client.loop_stop)
        self.cell.addCleanup(client.disconnect)
        self.cell.assertTrue(subscribed.wait(bridge.PATIENCE))

    def input(self):
        return self.server.input(self.name, **self.login(), **self.options)

    def output(self):
        return self.server.output(self.name, **self.login(), **self.options)

    def write(self, payloads):
        paho.mqtt.publish.multiple([(self.name, payload, 1) for payload in payloads], "127.0.0.1", self.server.port)

    def read(self):
        return list(self.arrived)

    def fail_one(self, number):
        """The output refuses a topic with over 200 levels, at which Mosquitto would end the connection."""
        self.refuses_failing = True
        self.divert(number, "topic", "a/" * 300)

    @contextlib.contextmanager
    def fail_all(self):
        """Mosquitto has no quota, so the link responds as a broker with one does."""
        self.link.intercept = over_quota
        yield
        self.link.intercept = None

    def recreate(self):
        """A clean connection with the input's client id discards its session."""
        with self.stalled():
            paho.mqtt.publish.single("unused", qos=1, hostname="127.0.0.1", port=self.server.port, client_id=self.name)

    def set_password(self, password):
        write_users(self.server, password)
        reloads = self.server.log().count("Reloading config")
        os.kill(self.server_pid(), signal.SIGHUP)
        self.cell.until(lambda: self.server.log().count("Reloading config") > reloads)


class CleanSession(Session):
    input_row = "mqtt: {url: m, topic: t, resume: false}"
    output_row = None
    is_main = is_durable = False
    expire = recreate = restore = NO_HISTORY
    options = {"resume": False}


class Version3(Session):
    is_main = False
    fail_all = NotApplicable("MQTT 3 has no error for a message; a broker can only disconnect")
    options = {"protocol": "v3"}

    def output(self):
        """The protocol has no way to refuse a message, so the output must know the limit."""
        return {"mqtt": super().output()["mqtt"] | {"max_message_bytes": SIZE_LIMIT}}


class Qos0(Session):
    input_row = None
    output_row = "mqtt: {url: m, topic: t, qos: 0}"
    is_main = is_durable = False
    oversize = 3 * SIZE_LIMIT
    fail_all = NotApplicable("the broker confirms nothing")
    options = {"qos": 0}
