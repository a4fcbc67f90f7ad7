"""ZeroMQ with secrets that are replaced while the route runs, and with unusual topics, with pyzmq at the other end."""

import zmq

import bridge
import broker_faults
import servers
from routes import file, route


class Rotation(broker_faults.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(servers.ZeroMq())
        self.secret = self.write("secret", "old")
        self.reference = f"${{file:{self.secret}}}"

    def replace_secret(self, text):
        """At once, because a host that is still starting refuses an empty file."""
        self.write("secret.new", text).replace(self.secret)

    def push(self, running, payload, **options):
        with zmq.Context() as context, context.socket(zmq.PUSH) as peer:
            for name, value in (options | {"linger": 0, "immediate": 1, "sndtimeo": 1000 * bridge.PATIENCE}).items():
                setattr(peer, name, value)
            peer.connect(self.server.url())
            peer.send_string(payload)
            self.until_delivered(running, payload)

    def test_a_server_accepts_a_replaced_password(self):
        running = self.resume(self.server.input(self.name, username="ada", password=self.reference))
        for password in ("old", "new"):
            self.replace_secret(password)
            self.push(running, password, plain_username=b"ada", plain_password=password.encode())

    def test_a_server_uses_a_replaced_key(self):
        client, old, new = (zmq.curve_keypair() for _ in range(3))
        self.secret.write_bytes(old[1])
        running = self.resume(self.server.input(self.name, curve={"secret_key": self.reference}))
        for payload, (public, secret) in (("old", old), ("new", new)):
            self.replace_secret(secret.decode())
            self.push(running, payload, curve_publickey=client[0], curve_secretkey=client[1], curve_serverkey=public)

    def test_a_client_outlasts_a_refusal_and_uses_the_replaced_password(self):
        login = {"username": "ada", "ack": True}
        target = self.server.output(self.name, socket_type="dealer", password=self.reference, **login)
        writer = self.resume(self.append([]), target)
        for password in ("old", "new"):
            source = self.server.input(self.name, socket_type="router", password=password, **login)
            reader = self.host(r=route(source, file("out")))
            self.append([password])
            if password == "new":
                self.assertTrue(reader.wait_for("the login is refused"))
                self.replace_secret(password)
            self.until_delivered(writer, password)
            self.stop(reader)


class Topics(broker_faults.Case):
    def test_a_template_can_yield_any_topic(self):
        server = self.enterContext(servers.ZeroMq())
        peer = self.enterContext(self.enterContext(zmq.Context()).socket(zmq.SUB))
        peer.subscribe(b"")
        peer.bind(server.url())
        self.host(r=route(self.append([]), server.output(self.name, socket_type="pub", topic="${payload:topic}")))
        topics = set()

        def has_both():  # a publisher drops messages until it has the subscription
            self.append(['{"topic":""}', '{"topic":"$price"}'])
            while peer.poll(10):
                topics.add(peer.recv_multipart()[0])
            return len(topics) >= 2

        self.until(has_both)
        self.assertEqual(topics, {b"", b"$price"})


if __name__ == "__main__":
    bridge.main()
