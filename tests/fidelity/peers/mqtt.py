"""MQTT 5 through Paho. Headers are user properties."""

from clients import mqtt, take_all
from parts import Message

from peers import byte_pairs, text_pairs

start_server = mqtt.start_server


class Sender(mqtt.Client):
    stores = False

    def __init__(self, server, name):
        super().__init__(server, f"{name}/unused")
        self.name = name
        self.input = {"mqtt": {"url": server.url(), "topic": name}}

    def send(self, message):
        self.publish(self.name, message.payload, **({"UserProperty": text_pairs(message.headers)} if message.headers else {}))


class Receiver(mqtt.Client):
    def __init__(self, server, name):
        super().__init__(server, name)
        self.output = {"mqtt": {"url": server.url(), "topic": name}}

    def poll(self):
        return [Message(native.payload, byte_pairs(getattr(native.properties, "UserProperty", []))) for native in take_all(self.arrived)]
