"""IBM MQ: the bytes of IBM's JMS classes, put and got on the stand-in. A request is a TextMessage with a temporary reply queue."""

import concurrent.futures
import ctypes
import functools

import ibm_oracle
import mqi
import servers

from clients import Reply, Request, text_of

STYLES = ("correlation id", "message id")
INPUT_SHARED = 2
PROPERTIES_FORCE_MQRFH2 = 0x2000000
NO_MSG_AVAILABLE = 2033
start_server = servers.QueueManager


def connection(server):
    return {"url": server.url(), "queue_manager": "QM1", "channel": "APP.SVRCONN", "wait_timeout": "100ms"}


def declare(server, name):
    server.queue(name)


class Program(mqi.Program):
    """Has a thread of its own, because the MQI allows a thread one connection. It opens each queue once."""

    def __init__(self):
        self.thread = concurrent.futures.ThreadPoolExecutor(1)
        self.open = functools.cache(self.open)
        super().__init__()

    def call(self, verb, *arguments):
        return self.thread.submit(super().call, verb, *arguments).result()

    def close(self):
        super().close()
        self.thread.shutdown()


class Client:
    def __init__(self, server, name):
        self.queue = name
        self.oracle = ibm_oracle.shared()
        self.program = Program()

    def put(self, queue, body, **fields):
        """Returns the JMSMessageID."""
        sent = self.program.put(queue, **self.oracle.write_jms(body, destination=queue, **fields))
        return "ID:" + sent["id"].ljust(24, b"\0").hex()

    def take(self, queue):
        while True:
            try:
                yield self.oracle.read_jms(self.program.get(queue, mqi.NO_SYNCPOINT | PROPERTIES_FORCE_MQRFH2))
            except mqi.Failed as failure:
                if failure.args[0] != NO_MSG_AVAILABLE:
                    raise
                return

    def close(self):
        self.program.close()


class Requester(Client):
    def __init__(self, server, name, style):
        super().__init__(server, name)
        self.sets_id = style == "correlation id"
        model = mqi.structure(168, "4s2i48s48s48s", b"OD  ", 1, 1, b"SYSTEM.DEFAULT.MODEL.QUEUE", b"", b"AMQ.*")
        self.program.call("MQOPEN", self.program.handle, model, INPUT_SHARED, ctypes.byref(ctypes.c_int()))
        self.reply_queue = model.raw[12:60].rstrip(b" \0").decode()

    def send(self, body, correlation_id):
        message_id = self.put(self.queue, body, reply_to=self.reply_queue, correlation_id=correlation_id if self.sets_id else None)
        return correlation_id if self.sets_id else message_id

    def poll(self):
        """Only the body of a TextMessage is a str."""
        return [Reply(message["body"], message["correlation_id"]) for message in self.take(self.reply_queue)]


class Service(Client):
    uses_message_id = False

    def poll(self):
        return [Request(text_of(message["body"]), message) for message in self.take(self.queue)]

    def respond(self, message, body):
        queue = message["reply_to"].partition("?")[0].rpartition("/")[2]
        correlation_id = message["message_id" if self.uses_message_id else "correlation_id"]
        self.put(queue, body, correlation_id=correlation_id, persistent=message["persistent"])
