"""proxy: stands between clients and a server on the loopback, and does to their connections what networks do."""
import contextlib
import socket
import threading
import time

import distance
import servers


class Proxy:
    """A context manager. Set `target` to the port of the server, `delay` to the seconds that each piece takes.
    `rewrite` may change each piece. `round_trip` adds so many seconds to new connections, without limiting their throughput."""

    def __init__(self):
        self.port, self.target, self.delay = servers.free_port(), None, 0
        self._listener = socket.create_server(("127.0.0.1", self.port))
        self._sockets, self._silent = [], set()
        self.rewrite = bytes
        self.accepted = 0
        self.round_trip = 0

    def __enter__(self):
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self._end(self._listener, *self._sockets)
        for one in (self._listener, *self._sockets):
            one.close()

    def cut(self):
        self._end(*self._sockets)

    def silence(self):
        """The connections that are there stay open and carry nothing any more, not even their end. New ones work."""
        self._silent.update(self._sockets)

    @staticmethod
    def _end(*sockets):
        for one in sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        with contextlib.suppress(OSError):
            while client := self._listener.accept()[0]:
                self.accepted += 1
                try:
                    server = socket.create_connection(("127.0.0.1", self.target))
                except OSError:
                    client.close()
                    continue
                if self.round_trip:
                    self._sockets.append(server)
                    server = distance.distant(server, self.round_trip)
                self._sockets += [client, server]
                for way in ((client, server), (server, client)):
                    way[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=self._carry, args=way, daemon=True).start()

    def _carry(self, source, to):
        with contextlib.suppress(OSError):
            while (data := source.recv(1 << 16)) and source not in self._silent:
                if self.delay:
                    time.sleep(self.delay)
                to.sendall(self.rewrite(data))
        if source not in self._silent:
            self._end(source, to)
