"""A broker whose name has several addresses, in a mount namespace with its own /etc/hosts."""

import json
import socket
import subprocess
import unittest
from typing import Any

import bridge
import mqtt_case
import servers
from routes import route

UNSHARE = ["unshare", "--map-root-user", "--mount"]


@unittest.skipIf(subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode != 0, "needs a mount namespace")
class SecondAddress(mqtt_case.Case):
    ports: dict[str, int]

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = servers.Mosquitto().use_oldest()  # which has WebSocket
        folder = cls.server.folder
        servers.make_certificates(folder)
        cls.ports = {scheme: servers.free_port() for scheme in ("ws", "mqtts", "mqtt")}
        (folder / "extra.conf").write_text(f"""listener {cls.ports["ws"]} 127.0.0.2
socket_domain ipv4
protocol websockets
listener {cls.ports["mqtts"]} 127.0.0.2
certfile {folder}/server.pem
keyfile {folder}/server.key
listener {cls.ports["mqtt"]} 127.0.0.2
""")
        cls.enterClassContext(cls.server)

    def assert_arrives(self, scheme: str, **options: Any) -> None:
        _, messages = self.paho_client(self.name)
        self.write("hosts", "127.0.0.1 localhost\n127.0.0.2 localhost\n")
        target = self.server.output(self.name, url=f"{scheme}://localhost:{self.ports[scheme]}", **options)
        self.write("routes.json", json.dumps({"routes": {"r": route(self.append(["x"]), target)}}))
        script = 'mount --bind hosts /etc/hosts && exec "$0" run routes.json --drain --state-dir state'
        command = ["timeout", str(bridge.PATIENCE), *UNSHARE, "env", "RESOLV_MULTI=on", "sh", "-c", script, str(bridge.BINARY)]
        done = subprocess.run(command, cwd=self.folder, env=bridge.environment(), capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.until(lambda: [message.payload for message in messages] == [b"x"])

    def test_it_is_used_if_the_first_refuses(self) -> None:
        self.assert_arrives("mqtt")

    def test_tls_verifies_the_name(self) -> None:
        self.assert_arrives("mqtts", tls={"ca_file": f"{self.server.folder}/ca.pem"})

    def test_a_websocket_uses_it(self) -> None:
        self.assert_arrives("ws")

    def test_it_is_used_if_the_first_does_not_respond(self) -> None:
        """Linux ignores a connection request while the listener's queue is full."""
        first = ("127.0.0.1", self.ports["mqtts"])
        self.enterContext(socket.create_server(first, backlog=0))
        self.enterContext(socket.create_connection(first))
        self.assert_arrives("mqtts", tls={"ca_file": f"{self.server.folder}/ca.pem"})


if __name__ == "__main__":
    bridge.main()
