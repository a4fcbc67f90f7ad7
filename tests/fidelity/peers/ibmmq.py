"""IBM MQ's simulation through the MQI, with the properties in an MQRFH2 header."""

import struct
import time
from xml.etree import ElementTree
from xml.sax import saxutils

import mqi
import rules
from clients import ibmmq
from parts import Message

RFH2_FIXED_SIZE = 36
start_server = ibmmq.start_server


def element(name, value):
    ((name, _),) = rules.ibmmq_headers(name, [value])
    if rules.is_text(value):
        return f"<{name}>{saxutils.escape(value.decode())}</{name}>"
    return f"<{name} dt='bin.hex'>{value.hex()}</{name}>"


def properties_in(folders):
    while folders:
        (size,) = struct.unpack_from("<i", folders)
        for child in ElementTree.fromstring(folders[4 : 4 + size]):
            text = child.text or ""
            yield child.tag, bytes.fromhex(text) if child.get("dt") == "bin.hex" else text.encode()
        folders = folders[4 + size :]


class Client(ibmmq.Program):
    def __init__(self, server, name):
        ibmmq.declare(server, name)
        super().__init__()
        self.queue = name
        self.input = {"ibmmq": ibmmq.connection(server) | {"queue": name}}
        self.output = {"ibmmq": self.input["ibmmq"] | {"target": "mq"}}


class Sender(Client):
    stores = True

    def send(self, message):
        if message.time_ms:
            put_at = time.strftime("%Y%m%d%H%M%S", time.gmtime(message.time_ms // 1000)) + f"{message.time_ms % 1000 // 10:02}"
            self.put_with_context(self.queue, message.payload, put_at=put_at.encode())
        elif message.headers:
            folder = "<usr>" + "".join(element(name, value) for name, value in message.headers) + "</usr>"
            self.put(self.queue, mqi.rfh2(folder, format=b"") + message.payload, format=b"MQHRF2")
        else:
            self.put(self.queue, message.payload)


class Receiver(Client):
    def poll(self):
        while got := self.next_message():
            data = got["data"]
            size = struct.unpack_from("<i", data, 8)[0] if got["format"] == b"MQHRF2" else 0
            yield Message(data[size:], list(properties_in(data[RFH2_FIXED_SIZE:size])))

    def next_message(self):
        try:
            return self.get(self.queue, room=4 << 20)
        except mqi.Failed as failure:
            if failure.args[0] != ibmmq.NO_MSG_AVAILABLE:
                raise
            return None
