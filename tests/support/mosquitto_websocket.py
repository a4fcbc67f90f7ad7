"""WebSocket listeners for a Mosquitto of the tests."""

import socket
import time

import bridge
import servers


class WebSocketListeners:
    """Adds one listener with TLS for the name localhost, and one without, to a server that has not started."""

    def __init__(self, server: servers.Mosquitto) -> None:
        server.use_oldest()  # conda-forge builds Mosquitto without WebSocket
        self.plain_port = servers.free_port()
        self.tls_port = servers.free_port()
        servers.make_certificates(server.folder)
        with open(server.folder / "extra.conf", "a") as settings:
            for port in (self.plain_port, self.tls_port):
                settings.write(f"listener {port} 127.0.0.1\nsocket_domain ipv4\nprotocol websockets\n")
            settings.write(f"certfile {server.folder}/server.pem\nkeyfile {server.folder}/server.key\n")

    def wait(self) -> None:
        """The start script waits only for the first listener."""
        deadline = time.monotonic() + bridge.PATIENCE
        while True:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", self.tls_port)) == 0:
                    return
            assert time.monotonic() < deadline, "Mosquitto has not opened its WebSocket listeners"
            time.sleep(0.01)
