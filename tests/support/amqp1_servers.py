"""The servers that speak AMQP 1.0, and Qpid Proton's Python client for them.

Both require a login: guest/guest, or ada/PASSWORD with `is_secure`.
A secure server also has a TLS listener on `front`, which requires a client certificate."""

import contextlib
import json
import pathlib
import subprocess
import unittest

import proton
import proton.reactor
import proton.utils
import servers

JMS_CLASSPATH = f"{servers.CACHE}/qpid-jms/*"
TIMEOUT = 120


class Capability(proton.reactor.LinkOption):
    """Tells Artemis whether an address is a "queue" or a "topic"."""

    def __init__(self, name):
        self.name = name

    def apply(self, link):
        terminus = link.target if link.is_sender else link.source
        terminus.capabilities.put_object(proton.symbol(self.name))


def send_all(connection, sender, messages):
    """Returns once the server has accepted every message."""
    deliveries = [sender.link.send(message) for message in messages]
    for delivery in deliveries:
        connection.wait(lambda delivery=delivery: delivery.settled)
        assert delivery.remote_state == proton.Delivery.ACCEPTED, (delivery.remote_state, delivery.remote.condition)
        delivery.settle()


class Amqp1Server(servers.Server):
    type = "amqp1"
    username = password = "guest"

    def url(self, host="127.0.0.1", port=None):
        return f"amqp://{host}:{port or self.front}"

    def address(self, name):
        """The address of a queue, for a client."""
        return name

    def declare(self, name):
        """Creates a durable queue, unless the server does that on first use."""

    def queue(self, name):
        self.declare(name)
        options = {"queue": name, "username": self.username, "password": self.password}
        return options, options

    def connect(self):
        login = {"user": self.username, "password": self.password, "allowed_mechs": "PLAIN", "allow_insecure_mechs": True}
        return proton.utils.BlockingConnection(self.url(port=self.port), timeout=TIMEOUT, **login)

    def sender(self, connection, name):
        return connection.create_sender(self.address(name), options=Capability("queue"))

    def receiver(self, connection, name, credit=None):
        return connection.create_receiver(self.address(name), credit=credit, options=Capability("queue"))

    def send(self, name, messages):
        self.declare(name)
        with contextlib.closing(self.connect()) as connection:
            send_all(connection, self.sender(connection, name), messages)

    def receive(self, name, count):
        """Waits for `count` messages and removes them from the queue."""
        messages = []
        with contextlib.closing(self.connect()) as connection:
            receiver = self.receiver(connection, name)
            for _ in range(count):
                messages.append(receiver.receive())
                receiver.accept()
            receiver.close()
        return messages

    def drain(self, name, capability="queue"):
        """Removes and returns the messages that the queue can deliver now."""
        messages = []
        with contextlib.closing(self.connect()) as connection:
            receiver = connection.create_receiver(self.address(name), credit=0, options=Capability(capability))
            receiver.link.drain(100_000)
            connection.wait(lambda: not receiver.link.draining() and not receiver.link.queued)
            while receiver.fetcher.has_message:
                messages.append(receiver.fetcher.pop())
                receiver.accept()
            receiver.close()
        return messages


class Artemis(Amqp1Server):
    """Creates queues and topics on first use, except those named declared.*. `extra` holds broker properties.

    The user reader/reader may only consume. With `has_certificate_login`, the TLS listener accepts SASL EXTERNAL instead of PLAIN."""

    script, program = "artemis", "java"

    def __init__(self, extra="", front=None, is_secure=False, has_certificate_login=False):
        if not pathlib.Path(servers.CACHE, "artemis.done").exists():
            raise unittest.SkipTest("needs Artemis: ./dev setup")
        self.has_certificate_login = has_certificate_login
        super().__init__(extra, front, is_secure)

    def use_login(self, username, password):
        self.username, self.password = username, password
        self.environ["MQB_ARTEMIS_USER"] = f"{username}={password}"

    def change_password(self, password):
        """Of a running broker, which needs the property authenticationCacheSize=0 to forget the old one."""
        users = self.folder / "etc/users.properties"
        users.write_text(users.read_text().replace(f"={self.password}\n", f"={password}\n"))
        self.use_login(self.username, password)

    def create_queue(self, name, address, routing_type):
        settings = {"name": name, "address": address, "routing-type": routing_type, "auto-create-address": True}
        self.manage("broker", "createQueue", json.dumps(settings), True)

    def manage(self, resource, operation, *arguments):
        """Calls a management operation of "broker", "queue.NAME" or "address.NAME", and returns its result."""
        properties = {"_AMQ_ResourceName": resource, "_AMQ_OperationName": operation}
        with contextlib.closing(self.connect()) as connection:
            receiver = connection.create_receiver(None, dynamic=True)
            request = proton.Message(body=json.dumps(arguments), properties=properties, reply_to=receiver.link.remote_source.address)
            connection.create_sender("activemq.management").send(request)
            response = receiver.receive()
        assert response.properties["_AMQ_OperationSucceeded"], response.body
        return json.loads(response.body)[0] if response.body else None

    def secured(self):
        self.use_login("ada", servers.PASSWORD)
        export = ["openssl", "pkcs12", "-export", "-in", "server.both", "-out", "server.p12", "-passout", "pass:secret"]
        subprocess.run(export, cwd=self.folder, check=True)
        options = [
            "protocols=AMQP;handshake-timeout=60;sslEnabled=true;needClientAuth=true",
            f"keyStoreType=PKCS12;keyStorePath={self.folder}/server.p12;keyStorePassword=secret",
            f"trustStoreType=PEM;trustStorePath={self.folder}/ca.pem",
        ]
        if self.has_certificate_login:
            options.append("saslMechanisms=EXTERNAL;securityDomain=certificates")
        self.environ["MQB_ARTEMIS_ACCEPTOR"] = f"tcp://127.0.0.1:{self.front}?" + ";".join(options)
        return ""


class Rabbit4(Amqp1Server, servers.Rabbit):
    """Only the newest server: Debian's RabbitMQ 3 has no native AMQP 1.0."""

    def __init__(self, extra="", front=None, is_secure=False):
        self.require_newest()
        super().__init__(extra, front, is_secure)
        if is_secure:
            self.username, self.password = "ada", servers.PASSWORD

    @staticmethod
    def require_newest():
        if not servers.Rabbit.is_newest:
            raise unittest.SkipTest("runs on RabbitMQ 4")

    @classmethod
    def shared(cls):
        cls.require_newest()
        return super().shared("amqp")

    def address(self, name):
        return f"/queues/{name}"

    @contextlib.contextmanager
    def channel(self):
        """An AMQP 0-9-1 channel, for administration."""
        import pika

        login = pika.PlainCredentials(self.username, self.password)
        parameters = pika.ConnectionParameters("127.0.0.1", self.port, "/", login, heartbeat=0, stack_timeout=TIMEOUT)
        with pika.BlockingConnection(parameters) as connection:
            yield connection.channel()

    def declare(self, name, arguments=None):
        with self.channel() as channel:
            channel.queue_declare(name, durable=True, arguments=arguments)
