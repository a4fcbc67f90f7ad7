"""A link that recognises writes and commits, so that a fault occurs at the moment when it can cause a duplicate."""

import re
import select
import struct
import threading

from link import Link


class Sql:
    def is_write(self, request):
        """Each message has a text of 32 hexadecimal digits. In the name of a prepared statement, they follow an underscore."""
        return re.search(rb"(?<!_)[0-9a-f]{32}", request)


class Postgres(Sql):
    def is_commit(self, _request, response):
        """A ReadyForQuery outside a transaction."""
        return b"Z\0\0\0\5I" in response


class MySql(Sql):
    def is_commit(self, request, response):
        """COMMIT, or an OK packet with affected rows and without SERVER_STATUS_IN_TRANS."""
        integer = rb"(?:[\0-\xfa]|\xfc..|\xfd...)"
        packet = re.match(rb"....\0(?!\0)" + integer * 2 + rb"(.)", response, re.DOTALL)
        return re.search(rb"\bCOMMIT\b", request) or (packet and not packet[1][0] & 1)


class Kafka:
    PRODUCE = 0
    END_TRANSACTION = 26

    def __init__(self, is_transactional):
        self.commit = self.END_TRANSACTION if is_transactional else self.PRODUCE

    def is_write(self, request):
        return request[4:6] == struct.pack(">h", self.PRODUCE)

    def is_commit(self, request, _response):
        return request[4:6] == struct.pack(">h", self.commit)


class Trap:
    """Calls `action` once, on a thread of the link.

    At the moment "write", the server has not yet received the first write. At "commit", it has committed that write, and its response
    is discarded with the connection."""

    def __init__(self, protocol, moment, action):
        self.protocol = protocol
        self.moment = moment
        self.action = action
        self.has_fired = False
        self._has_written = False
        self._unused = threading.Lock()

    def see_request(self, request):
        if self.protocol.is_write(request):
            self._has_written = True
            if self.moment == "write":
                self._fire()

    def discards(self, request, response):
        if self.moment != "commit" or not self._has_written:
            return False
        return self.protocol.is_commit(request, response) and self._fire()

    def _fire(self):
        if not self._unused.acquire(blocking=False):
            return False
        self.action()
        self.has_fired = True
        return True


class CommitLink(Link):
    trap = None

    def _forward(self, client, server):
        request = b""  # the client's data since the response before the current one
        has_response = False
        while True:
            for source in select.select([client, server], [], [])[0]:
                data = source.recv(1 << 20)
                self._flowing.wait()
                if not data:
                    return
                trap = self.trap
                if source is server:
                    has_response = True
                    if trap and trap.discards(request, data):
                        return
                    client.sendall(data)
                else:
                    request = data if has_response else request + data
                    has_response = False
                    if trap:
                        trap.see_request(request)
                    server.sendall(self.rewrite(data))
