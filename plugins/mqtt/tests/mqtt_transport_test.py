"""WebSocket, ALPN, the last will, and the errors of connecting."""

import http.server
import os
import pathlib
import socket
import ssl
import threading

import bridge
import mqtt_case
import servers
from mosquitto_websocket import WebSocketListeners
from routes import numbers, route


class WebSocket(mqtt_case.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = servers.Mosquitto()
        cls.listeners = WebSocketListeners(cls.server)
        cls.enterClassContext(cls.server)
        cls.listeners.wait()
        cls.plain = {"url": f"ws://127.0.0.1:{cls.listeners.plain_port}"}
        cls.secure = {"url": f"wss://localhost:{cls.listeners.tls_port}/mqtt", "tls": {"ca_file": f"{cls.server.folder}/ca.pem"}}

    def test_small_and_large_messages_pass_in_both_directions(self) -> None:
        payloads = [*numbers(100), "x" * 70_000, *numbers(100, 100)]  # larger than the relay's buffers
        source, target = self.prepare()
        for options in (self.plain, self.secure, self.secure | {"protocol": "v3"}):
            with self.subTest(options):
                self.send(payloads, self.server.output(self.name, **options), require=["ordered"])
                self.assertEqual(self.received(source), payloads)
                self.send(payloads, target)
                self.assertEqual(self.received(self.server.input(self.name, **options)), payloads)
                self.assertEqual(self.received(source), [], "every acknowledgement has reached the broker")

    def test_a_queued_message_may_take_longer_than_the_connect_timeout(self) -> None:
        """An idle Mosquitto 2.0 writes 4 KiB to a WebSocket every 100 ms."""
        _, target = self.prepare()
        self.send(["x" * 120_000], target)
        self.assertEqual(self.received(self.server.input(self.name, connect_timeout="2s", **self.plain)), ["x" * 120_000])

    def test_a_short_run_with_qos_0_loses_nothing_at_its_end(self) -> None:
        _, messages = self.paho_client(self.name)
        self.send(numbers(500), self.server.output(self.name, qos=0, **self.secure))
        self.until(lambda: len(messages) == 500)

    def test_the_relay_has_no_address_that_another_process_could_connect_to(self) -> None:
        running = self.until_state(self.host(r=route(self.server.input(self.name, **self.plain), None)))
        process = pathlib.Path(f"/proc/{running.process.pid}")
        owned = set()
        for descriptor in (process / "fd").iterdir():
            if descriptor.exists():
                owned.add(os.path.realpath(descriptor).rpartition("socket:[")[2].rstrip("]"))

        def own_sockets(table: str, inode_column: int) -> list[list[str]]:
            rows = [line.split() for line in (process / "net" / table).read_text().splitlines()[1:]]
            return [row for row in rows if row[inode_column] in owned]

        self.assertEqual([int(row[2].split(":")[1], 16) for row in own_sockets("tcp", 9)], [self.listeners.plain_port])
        addresses = {row[7] for row in own_sockets("unix", 6) if len(row) > 7}
        self.assertLessEqual(len(addresses), 1, "only the host's control socket has an address")

    def test_each_failure_of_a_handshake_has_its_reason(self) -> None:
        unused = servers.free_port()
        for options, reason in (
            ({"url": f"ws://127.0.0.1:{unused}"}, "Connection refused"),
            ({"url": f"ws://127.0.0.1:{self.server.port}"}, "the WebSocket handshake failed"),
            ({"url": self.secure["url"]}, "TLS: certificate verify failed"),
            (self.secure | {"url": f"wss://127.0.0.1:{self.listeners.tls_port}"}, "TLS: .*IP address mismatch"),
        ):
            with self.subTest(reason):
                self.assert_logs_connect_error(self.server.input(self.name, **options), reason)

    def test_the_path_and_query_are_sent_as_written_and_not_logged(self) -> None:
        requests = []

        class Gateway(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                requests.append((self.path, self.headers["Sec-WebSocket-Protocol"]))
                self.send_error(403)

        gateway = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Gateway))
        threading.Thread(target=gateway.serve_forever, daemon=True).start()
        self.addCleanup(gateway.shutdown)
        for written, sent in (("", "/mqtt"), ("/", "/"), ("/a%2Fb?z=1&signature=s%2Bt", "/a%2Fb?z=1&signature=s%2Bt")):
            running = self.drain(self.server.input(self.name, url=f"ws://127.0.0.1:{gateway.server_port}{written}"), None, code=1)
            self.assertIn("HTTP status 403", running.text)
            self.assertNotIn("s%2Bt", running.text)
            self.assertEqual(requests[-1], (sent, "mqtt"))


class Connection(mqtt_case.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Mosquitto())
        servers.make_certificates(cls.server.folder)

    def test_the_handshake_offers_the_alpn_name(self) -> None:
        """Mosquitto ignores ALPN, so the server is Python's."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.server.folder / "server.both")
        context.set_alpn_protocols(["x-amzn-mqtt-ca"])
        tls = {"ca_file": f"{self.server.folder}/ca.pem", "alpn": "x-amzn-mqtt-ca"}
        for scheme in ("mqtts", "wss"):
            with self.subTest(scheme), socket.create_server(("127.0.0.1", 0)) as listener:
                listener.settimeout(bridge.PATIENCE)
                url = f"{scheme}://localhost:{listener.getsockname()[1]}"
                running = self.host(r=route(self.server.input(self.name, url=url, tls=tls), None))
                with context.wrap_socket(listener.accept()[0], server_side=True) as connection:
                    self.assertEqual(connection.selected_alpn_protocol(), "x-amzn-mqtt-ca")
                running.close()

    def test_the_last_will_is_published_after_a_crash_only(self) -> None:
        client, messages = self.paho_client(f"{self.name}/status")
        will = {"topic": f"{self.name}/status", "payload": "offline", "retain": True}
        source = self.server.input(self.name, last_will=will)
        target = self.server.output(self.name + "-out", last_will=will | {"payload": "output offline"}, protocol="v3")
        self.assertEqual(self.check(source, target, "--connect").returncode, 0)
        self.stop(self.until_state(self.host(r=route(source, target))))
        client.publish(will["topic"], "marker", 1)
        self.until(lambda: messages)
        self.assertEqual([message.payload for message in messages], [b"marker"])
        self.until_state(self.host(r=route(source, target))).process.kill()
        self.until(lambda: len(messages) == 3)
        self.assertCountEqual([(message.payload, message.qos) for message in messages[1:]], [(b"offline", 1), (b"output offline", 1)])
        _, later = self.paho_client(will["topic"])
        self.until(lambda: later)
        self.assertTrue(later[0].retain)

    def test_each_connection_error_has_the_common_form(self) -> None:
        secured = self.enterContext(servers.Mosquitto("allow_anonymous false", is_secure=True))
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        for options, reason in (
            ({"url": f"mqtt://127.0.0.1:{servers.free_port()}"}, "Connection refused"),
            ({"url": f"mqtt://127.0.0.1:{silent.getsockname()[1]}", "connect_timeout": "200ms"}, "the server does not respond"),
            ({"url": secured.url(port=secured.port)}, "Not authorized; check username and password"),
            ({"url": secured.url(port=secured.port), "protocol": "v3"}, "Not authorized; check username and password"),
            ({"url": f"mqtts://localhost:{secured.front}"}, "TLS: certificate verify failed"),
            ({"url": f"mqtts://localhost:{secured.port}"}, ".*if the server does not use TLS on this port, use mqtt:// in url"),
            ({"url": f"mqtt://localhost:{secured.front}"}, ".*if the server uses TLS on this port, use mqtts:// in url"),
        ):
            with self.subTest(options):
                self.assert_logs_connect_error(self.server.input(self.name, **options), reason)

    def test_bad_input(self) -> None:
        self.assert_refused(
            [
                ("input", {"tls": {"required": False, "alpn": "mqtt"}}, "tls.alpn: has no effect without TLS"),
                ("input", {"tls": {"required": True, "alpn": "x" * 300}}, "at most 254 bytes"),
                ("input", {"url": "ws://127.0.0.1/a b"}, "write it as an escape"),
                ("input", {"url": "wss://127.0.0.1", "psk": "00", "psk_identity": "a"}, "not supported over WebSocket"),
                ("output", {"last_will": {"topic": "a/#"}}, "last_will.topic: must not contain"),
                ("output", {"last_will": {"topic": "a", "payload": "x" * 70_000}}, "at most 65535 bytes"),
            ]
        )


if __name__ == "__main__":
    bridge.main()
