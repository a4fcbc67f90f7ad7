"""The Go program with the test as its host, which decides the exact moment of each acknowledgement and kill."""

import json
import os
import signal
import socket
import struct

import bridge
import msgpack
import systems
import verdict
from link import Link

PROGRAM = bridge.PLUGINS / "bento/mqbridge-bento"


class Child:
    def __init__(self, case, role, config):
        ours, theirs = socket.socketpair()
        with ours, theirs:
            self.pid = os.posix_spawn(PROGRAM, [PROGRAM, "serve"], os.environ, file_actions=[(os.POSIX_SPAWN_DUP2, theirs.fileno(), 3)])
            ours.settimeout(bridge.PATIENCE)
            self.stream = ours.makefile("rwb")
        case.addCleanup(self.kill)
        self.case = case
        self.opened = self.ask("open", protocol=1, role=role, config=json.dumps(config), max_frame_bytes=100_000, timeout_ms=60_000)

    def ask(self, op, **fields):
        frame = msgpack.packb({"op": op} | fields)
        self.stream.write(struct.pack(">I", len(frame)) + frame)
        self.stream.flush()
        return msgpack.unpackb(self.stream.read(struct.unpack(">I", self.stream.read(4))[0]))

    def results(self, op, *payloads, **metadata):
        self.case.assertEqual(self.opened, {"protocol": 1})
        return self.ask(op, messages=[{"payload": payload, "metadata": metadata} for payload in payloads])["results"]

    def receive(self):
        """The next reply that is not empty."""
        reply = self.opened if "error" in self.opened else {}
        self.case.until(lambda: reply or reply.update(self.ask("receive", max_messages=10, max_bytes=1 << 20, wait_ms=50)) or reply)
        return reply

    def receive_all(self):
        """The payloads by batch, and the reply that follows them."""
        batches = []
        while "messages" in (reply := self.receive()):
            batches.append([message["payload"] for message in reply["messages"]])
        return batches, reply

    def kill(self):
        if not self.stream.closed:
            os.kill(self.pid, signal.SIGKILL)
            os.waitpid(self.pid, 0)
            self.stream.close()


class WithoutServer(bridge.Case):
    def test_a_mapping_changes_filters_and_refuses_single_messages(self):
        child = Child(self, "step", {"mapping": "root = if this.n == 0 { deleted() } else { this.n + @add }"})
        metadata = {"add": 2, "raw": b"\xff", "empty": "", "none": None}
        changed, filtered, refused, tombstone = child.results("process", b'{"n":1}', b'{"n":0}', b"", None, **metadata)
        self.assertEqual(changed, [{"payload": b"3", "metadata": metadata, "error": None}])
        self.assertEqual((filtered, refused["permanent"], tombstone), ([], True, None))

    def test_an_empty_result_is_no_tombstone_and_nan_is_refused(self):
        child = Child(self, "step", {"mapping": 'root = if this == 0 { "" } else { {"a": this.log()} }'})
        empty, nan = child.results("process", b"0", b"-1")
        self.assertEqual((empty[0]["payload"], nan["permanent"]), (b"", True))

    def test_processors_split_and_variables_are_not_expanded_again(self):
        child = Child(self, "step", {"processors": [{"mapping": 'root = ["${PATH}", 1]'}, {"unarchive": {"format": "json_array"}}]})
        self.assertEqual([part["payload"] for part in child.results("process", b"x")[0]], [b'"${PATH}"', b"1"])

    def test_a_wrong_configuration_is_a_permanent_error(self):
        for role, config, text in (
            ("input", {}, "exactly one"),
            ("input", {"generate": {"mapping": "root = 1", "cout": 1}}, "cout"),
            ("step", {"mapping": "root = ("}, "expected"),
            ("step", {"try": [{"command": {"name": "true"}}]}, "starts no programs"),
            ("step", {"try": [{"dedupe": {"cache": "c", "key": "k"}}]}, "deduplication"),
            ("input", {"sftp": {"address": "", "paths": ["["]}}, "pattern"),
            ("input", {"sftp": {"paths": ["a"]}}, "address"),
            ("output", {"sftp": {"address": "", "path": "a", "codec": "line"}}, "delim:"),
            ("output", {"broker": {"outputs": [{"drop": {}}], "batching": {"count": 5}}}, "batch_size"),
        ):
            reply = Child(self, role, config).opened
            self.assertIn(text, reply["error"])
            self.assertTrue(reply["permanent"])

    def test_an_output_has_an_outcome_for_each_message(self):
        child = Child(self, "output", {"file": {"path": str(self.folder) + '/${! json("n") }'}})
        results = child.results("send", b'{"n":1}', None, b"text", b'{"n":2}')
        self.assertEqual([result and result["permanent"] for result in results], [None, True, True, None])
        self.assertEqual([(self.folder / name).read_text() for name in "12"], ['{"n":1}\n', '{"n":2}\n'])

    def test_a_large_batch_is_divided(self):
        batches, last = Child(
            self, "input", {"generate": {"mapping": "root = 1", "interval": "", "count": 25, "batch_size": 25}}
        ).receive_all()
        self.assertEqual((list(map(len, batches)), last), ([10, 10, 5], {"end": True}))


class OnServer:
    @classmethod
    def setUpClass(cls):
        cls.link = cls.enterClassContext(Link())
        cls.server = cls.server_kind(front=cls.link.port)
        cls.link.target = cls.server.port
        cls.enterClassContext(cls.server)

    def setUp(self):
        super().setUp()
        self.link.reset()
        self.queue = self.kind(self)
        self.queue.create()

    def test_unacknowledged_messages_survive_ten_kills(self):
        missing = set(range(300))
        for first in range(0, 300, 5):
            self.queue.write(map(verdict.payload_of, range(first, first + 5)))

        def settle(child, batch, reply):
            missing.difference_update(verdict.number_of(message["payload"]) for message in reply["messages"])
            self.assertEqual(child.ask("ack", batch=batch), {})

        for _ in range(10):
            child = Child(self, "input", self.queue.input()["bento"])
            settle(child, 1, child.receive())
            child.receive()
            child.kill()
        child = Child(self, "input", self.queue.input()["bento"])
        batch = 0
        while missing:
            batch += 1
            settle(child, batch, child.receive())

    def test_confirmed_messages_survive_ten_kills(self):
        for first in range(0, 200, 20):
            child = Child(self, "output", self.queue.output()["bento"])
            self.assertEqual(child.results("send", *map(verdict.payload_of, range(first, first + 20))), [None] * 20)
            child.kill()
        self.assertCountEqual(map(verdict.number_of, self.queue.read()), range(200))


class Pulsar(OnServer, bridge.Case):
    kind = systems.Pulsar
    server_kind = systems.PulsarServer

    def test_a_new_subscription_starts_at_the_oldest_message(self):
        self.queue.write(["old"])
        for kind in ("shared", "key_shared", "failover", "exclusive"):
            options = self.queue.input()["bento"]["pulsar"] | {"subscription_name": kind, "subscription_type": kind}
            self.assertEqual(Child(self, "input", {"pulsar": options}).receive()["messages"][0]["payload"], b"old")

    def test_the_key_is_kept_and_an_oversized_message_is_refused(self):
        results = Child(self, "output", self.queue.output()["bento"]).results("send", b"x" * 60_000, b"small", key="k")
        self.assertEqual((results[0]["permanent"], results[1]), (True, None))
        (message,) = Child(self, "input", self.queue.input()["bento"]).receive()["messages"]
        self.assertEqual((message["payload"], message["metadata"]["key"]), (b"small", "k"))


class Sftp(OnServer, bridge.Case):
    kind = systems.Sftp
    server_kind = systems.OpenSsh

    def test_the_end_comes_before_the_acknowledgement_and_the_deletion_after_it(self):
        self.queue.write(["a"])
        child = Child(self, "input", self.queue.once())
        self.assertEqual(child.receive_all(), ([[b"a"]], {"end": True}))
        self.assertTrue(os.listdir(self.queue.path))
        child.ask("ack", batch=1)
        self.until(lambda: not os.listdir(self.queue.path))

    def test_a_watcher_reads_a_changed_file_again_and_deletes_it_while_idle(self):
        self.queue.write(["a"])
        child = Child(self, "input", self.queue.input()["bento"])
        child.receive()
        for batch, text in ((1, "longer"), (2, "still longer")):
            self.queue.files = 0
            self.queue.write([text])
            child.ask("ack", batch=batch)
            self.assertEqual(child.receive()["messages"][0]["payload"], text.encode())
        child.ask("ack", batch=3)
        self.until(lambda: not os.listdir(self.queue.path))

    def test_a_cache_remembers_the_files_that_stay(self):
        (self.folder / "seen").mkdir()
        config = self.queue.input()["bento"] | {"cache_resources": [{"label": "seen", "file": {"directory": str(self.folder / "seen")}}]}
        config["sftp"] |= {"delete_on_finish": False, "paths": [f"{self.queue.path}*/*.jsonl"]}
        config["sftp"]["watcher"]["cache"] = "seen"
        for text in "ab":
            self.queue.write([text])
            child = Child(self, "input", config)
            self.assertEqual([message["payload"] for message in child.receive()["messages"]], [text.encode()])
            child.ask("ack", batch=1)
            self.until(lambda: sum(path.stat().st_size > 0 for path in self.folder.glob("seen/*")) == self.queue.files)
            child.kill()

    def test_an_unlistable_directory_and_another_host_key_are_errors(self):
        self.queue.path.chmod(0o311)
        self.addCleanup(self.queue.path.chmod, 0o777)
        for options, text in (
            ({}, "permission denied"),
            ({"paths": [f"{self.queue.path}/missing/*"]}, "does not exist"),
            (self.queue.login("key.pub"), "host key mismatch"),
        ):
            self.assertIn(text, Child(self, "input", self.queue.once(**options)).receive()["error"])

    def test_an_output_replaces_or_extends_a_file_only_on_request(self):
        first, second = b'{"n":1}', b'{"n":1,"other":1}'
        child = Child(self, "output", self.queue.output()["bento"])
        self.assertEqual(child.results("send", first, first), [None, None])
        self.assertTrue(child.results("send", second)[0]["permanent"])
        self.assertEqual((os.listdir(self.queue.path), self.queue.read()), (["1"], [first]))
        for options, content in (({"overwrite": True}, second), ({"codec": "lines"}, second + first + b"\n" + second + b"\n")):
            self.assertEqual(Child(self, "output", self.queue.output(**options)["bento"]).results("send", first, second), [None, None])
            self.assertEqual(self.queue.read(), [content])

    def test_a_cut_gives_neither_half_a_line_nor_the_end(self):
        self.queue.write(["x" * 999] * 1000)
        self.link.bytes_until_cut = 100_000
        batches, last = Child(self, "input", self.queue.once()).receive_all()
        self.assertEqual({len(payload) for batch in batches for payload in batch}, {999})
        self.assertFalse(last["permanent"])

    def test_an_oversized_record_fails_the_route_and_keeps_its_file(self):
        self.queue.write(["x" * 200_000])
        for scanner, text in (("lines", "00001.jsonl"), ("to_the_end", "max_message_bytes")):
            reply = Child(self, "input", self.queue.once(scanner={scanner: {}})).receive()
            self.assertIn(text, reply["error"])
            self.assertTrue(reply["permanent"] and self.queue.read())

    def test_an_idle_watcher_and_an_output_report_a_lost_connection(self):
        watcher = Child(self, "input", self.queue.input()["bento"])
        output = Child(self, "output", self.queue.output()["bento"])
        self.link.cut()
        self.assertFalse(watcher.receive()["permanent"])
        self.assertFalse(output.ask("send", messages=[{"payload": b'{"n":1}'}])["permanent"])


if __name__ == "__main__":
    bridge.main()
