"""Topic patterns in both group protocols, and groups that an input cannot join."""

import socket
import struct
from typing import Any

import bridge
import routes
import servers
from routes import file, route

NEW_PROTOCOL = {"group.protocol": "consumer"}
SHARE_GROUP_HEARTBEAT = 76


def compact(text: str) -> bytes:
    return bytes([len(text) + 1]) + text.encode()


class Groups(routes.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Kafka.shared())

    def assert_refused_by_check_and_run(self, source: Any, reason: str) -> None:
        """Each has three attempts, because the plugin goes on without the reason if a busy broker needs over two seconds for it."""
        for _ in range(3):
            done = self.check(source, None, "--connect")
            if done.returncode != 0:
                break
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(reason, done.stdout + done.stderr)
        for _ in range(3):
            log = self.drain(source, None, code=1).text
            if reason in log:
                break
        self.assertIn(reason, log)

    def join_as_share_consumer(self) -> bool:
        """Debian's client has no share consumer, so this is version 1 of the request itself."""
        head = struct.pack(">hhihb", SHARE_GROUP_HEARTBEAT, 1, 1, -1, 0)
        request = head + compact(self.name) + compact("member") + struct.pack(">ibb", 0, 0, 2) + compact(self.name) + b"\0"
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as link, link.makefile("rb") as response:
            link.sendall(struct.pack(">i", len(request)) + request)
            *_, error = struct.unpack(">iibih", response.read(15))
        return bool(error == 0)

    def test_a_pattern_passes_the_check_and_matches_the_beginning_of_a_name_in_both_protocols(self) -> None:
        self.send(["a"], self.server.output(f"{self.name}-a"))
        self.send(["other"], self.server.output(f"x{self.name}-a"))
        for protocol in ("classic", "consumer") if self.server.is_newest else ("classic",):
            options = {"topic": f"^{self.name}-", "consumer_options": {"group.protocol": protocol}}
            source = self.server.input(f"{self.name}-{protocol}", **options)
            running = self.host(r=route(source, file(protocol)))
            self.until(lambda protocol=protocol: self.lines(protocol))
            done = self.check(source, None, "--connect")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.stop(running)
            self.assertEqual(self.lines(protocol), ["a"])

    @routes.only_newest(servers.Kafka)
    def test_a_share_group_is_refused_in_both_protocols(self) -> None:
        self.send(["a"], self.server.output(self.name))
        self.received(self.server.input(self.name, group=f"{self.name}-first"))  # a new cluster has no coordinator yet
        self.until(self.join_as_share_consumer)
        for options in ({}, NEW_PROTOCOL):
            self.assert_refused_by_check_and_run(self.server.input(self.name, consumer_options=options), "is a share group")

    def test_an_input_that_has_not_joined_is_not_idle(self) -> None:
        """Without a second broker for its offsets, this cluster never has a coordinator."""
        server = self.enterContext(servers.Kafka("offsets.topic.replication.factor=2"))
        self.send(["a"], server.output(self.name))
        source = server.input(self.name, consumer_options=NEW_PROTOCOL)
        if not server.is_newest:
            self.assert_refused_by_check_and_run(source, "needs Kafka 4.0")
            return
        running = self.until_state(self.host(r=route(source, None)), "reconnecting")
        self.assertTrue(running.wait_for(f'has not joined the group "{self.name}"'))


if __name__ == "__main__":
    bridge.main()
