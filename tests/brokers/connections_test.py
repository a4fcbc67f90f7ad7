"""Every client reports a refused connection in the same words, and warns in the same way when TLS is not what its options suggest."""

import contextlib
import json
import socket
import threading

import bridge

AWS_LOGIN = {"region": "us-east-1", "access_key": "a", "secret_key": "b"}

# The options of each output without TLS, for an address.
OUTPUTS = {
    "amqp": lambda address: {"url": f"amqp://{address}", "queue": "q"},
    "amqp1": lambda address: {"url": f"amqp://{address}", "queue": "q"},
    "aws": lambda address: {"endpoint_url": f"http://{address}", "queue_url": f"http://{address}/1/q"} | AWS_LOGIN,
    "clickhouse": lambda address: {"url": f"http://{address}", "table": "t"},
    "grpc": lambda address: {"url": f"http://{address}"},
    "http": lambda address: {"url": f"http://{address}/"},
    "kafka": lambda address: {"url": address, "topic": "t", "connect_timeout": "500ms"},
    "mongodb": lambda address: {"url": f"mongodb://{address}", "database": "d", "collection": "c", "connect_timeout": "500ms"},
    "mqtt": lambda address: {"url": f"mqtt://{address}", "topic": "t"},
    "nats": lambda address: {"url": f"nats://{address}", "subject": "s", "jetstream": False},
    "object_store": lambda address: {"url": "s3://bucket/a/", "endpoint_url": f"http://{address}"} | AWS_LOGIN,
    "redis_streams": lambda address: {"url": f"redis://{address}", "stream": "s"},
    "socket": lambda address: {"url": f"tcp://{address}"},
    "sqlx": lambda address: {"url": f"postgres://u@{address}/d", "table": "t"},
    "websocket": lambda address: {"url": f"ws://{address}/"},
    "zeromq": lambda address: {"url": f"tcp://{address}"},
}
WITHOUT_PLAIN_FORM = {"socket", "zeromq"}  # any TLS option of `socket` enables TLS, and ZeroMQ has none
TLS_BY_SCHEME = {"aws", "clickhouse", "http", "object_store", "websocket"}  # they refuse `tls` beside a URL that asks for plain text
TLS_HANDSHAKE = b"\x16\x03"
# Where TLS is negotiated: how a server says that it has none, and the client's refusal.
WITHOUT_TLS_OFFER = {
    "nats": (b"INFO {}\r\n", "the server does not require TLS.* use nats:// in url"),
    "sqlx": (b"N", "SSL was required; remove the option tls"),
}
# How the error ends if the port has no TLS.
PLAIN_PORT_ADVICE = {
    "amqp": "use amqp:// in url",
    "amqp1": "use amqp:// in url",
    "aws": "use http:// in the URL",
    "clickhouse": "use http:// in the URL",
    "grpc": "use http:// in url",
    "http": "use http:// in the URL",
    "kafka": "remove the option tls",
    "mongodb": "remove the option tls",
    "mqtt": "use mqtt:// in url",
    "object_store": "use http:// in the URL",
    "redis_streams": "use redis:// in url",
    "socket": "use tcp:// in url",
    "websocket": "use ws:// in url",
}
# The same if the port has TLS.
TLS_PORT_ADVICE = {
    "amqp": "set tls: true",
    "amqp1": "set tls: true",
    "kafka": "set tls: true",
    "mongodb": "set tls: true",
    "mqtt": "use mqtts:// in url",
    "websocket": "use wss:// in url",
}


class Connections(bridge.Case):
    def setUp(self):
        super().setUp()
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{closed.getsockname()[1]}"

    def run_output(self, name, options):
        route = {"input": {"static": "{}"}, "output": {name: options}}
        return self.start("run", self.write(f"{name}.json", json.dumps({"routes": {"r": route}})), "--state-dir", name)

    def assert_logged(self, name, options, pattern):
        with self.subTest(name):
            running = self.run_output(name, options)
            self.assertTrue(running.wait_for(pattern), running.text)
            running.close()

    def server_that_hangs_up(self):
        """It does what most servers do with a client whose first bytes are not their protocol. Returns its address."""
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    with server.accept()[0] as link, contextlib.suppress(OSError):
                        link.recv(65536)

        threading.Thread(target=serve, daemon=True).start()
        self.addCleanup(server.shutdown, socket.SHUT_RDWR)
        return f"127.0.0.1:{server.getsockname()[1]}"

    def test_tls_at_a_plain_port_names_the_option_to_change(self):
        address = self.server_that_hangs_up()
        for name, advice in PLAIN_PORT_ADVICE.items():
            text = json.dumps(OUTPUTS[name](address) | {"tls": {}}).replace("http://", "https://").replace("ws://", "wss://")
            self.assert_logged(name, json.loads(text), f"if the server does not use TLS on this port, {advice}")
        login = OUTPUTS["kafka"](address) | {"username": "app", "password": "secret"}
        self.assert_logged("kafka", login, "username enables TLS; .* set security.protocol: sasl_plaintext")

    def test_plain_text_at_a_tls_port_names_the_option_to_change(self):
        address = self.server_that_hangs_up()
        for name, advice in TLS_PORT_ADVICE.items():
            self.assert_logged(name, OUTPUTS[name](address), f"if the server uses TLS on this port, {advice}")

    def test_a_refused_connection_names_the_address_and_the_reason(self):
        for name, options in OUTPUTS.items():
            self.assert_logged(name, options(self.address), f"cannot connect to (tcp://)?{self.address}: Connection refused")
        mysql = {"url": f"mysql://u@{self.address}/d", "table": "t"}
        self.assert_logged("sqlx", mysql, f"cannot connect to {self.address}: Connection refused")

    def test_accepting_invalid_certificates_without_tls_warns_that_nothing_is_encrypted(self):
        for name in OUTPUTS.keys() - WITHOUT_PLAIN_FORM:
            options = OUTPUTS[name](self.address) | {"tls": {"required": False, "accept_invalid_certs": True}}
            self.assert_logged(name, options, "accept_invalid_certs does not enable TLS, so the connection to .* is not encrypted")

    def test_any_tls_map_enables_tls_or_is_refused(self):
        for name in OUTPUTS.keys() - {"zeromq"}:
            with self.subTest(name), socket.create_server(("127.0.0.1", 0)) as server:
                server.settimeout(bridge.PATIENCE)
                running = self.run_output(name, OUTPUTS[name](f"127.0.0.1:{server.getsockname()[1]}") | {"tls": {}})
                if name in TLS_BY_SCHEME:
                    self.assertTrue(running.wait_for("https://|TLS scheme"), running.text)
                    self.assertEqual(running.end(), 2, running.text)
                    continue
                with server.accept()[0] as link:
                    link.settimeout(bridge.PATIENCE)
                    if name in WITHOUT_TLS_OFFER:
                        greeting, refusal = WITHOUT_TLS_OFFER[name]
                        link.sendall(greeting)
                        self.assertTrue(running.wait_for(refusal), running.text)
                    else:
                        self.assertEqual(link.recv(len(TLS_HANDSHAKE), socket.MSG_WAITALL), TLS_HANDSHAKE)
                running.close()

    def test_a_remote_database_login_without_tls_warns(self):
        address = self.address.replace("127.0.0.1", "0x7f000001")  # loopback, in a spelling that counts as a remote name
        for name, options in (
            ("sqlx", {"url": f"postgres://u:p@{address}/d", "table": "t"}),
            ("sqlx", {"url": f"mysql://u:p@{address}/d?ssl-mode=disabled", "table": "t"}),
            ("mongodb", OUTPUTS["mongodb"](f"u:p@{address}")),
        ):
            self.assert_logged(name, options, f"credentials are sent to {address} without TLS")

    def test_accepting_invalid_certificates_with_tls_warns_of_impersonation(self):
        for name in ("amqp", "amqp1", "kafka", "mongodb", "mqtt", "nats", "redis_streams", "socket", "sqlx"):
            options = OUTPUTS[name](self.address) | {"tls": {"required": True, "accept_invalid_certs": True}}
            self.assert_logged(name, options, "disables certificate verification")


if __name__ == "__main__":
    bridge.main()
