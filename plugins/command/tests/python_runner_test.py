"""The runner of Python plugins, with the msgpack package at the host's end of its socket."""

import contextlib
import pathlib
import random
import runpy
import socket
import subprocess
import sys
import unittest

import msgpack

PROJECT = pathlib.Path(__file__).resolve().parents[3] / "sdk/template-python/@NAME@"
CODEC = runpy.run_path(str(PROJECT / "mqbridge/_msgpack.py"))
PROGRAM = """
import asyncio, concurrent.futures, os, types
from mqbridge import *
os.dup2(0, 3)
def throw(error):
    raise error
serve({role}=lambda route, config: types.SimpleNamespace({methods}))
"""


class Runner(unittest.TestCase):
    def open(self, role, methods, **options):
        ours, theirs = socket.socketpair()
        with ours, theirs:
            command = [sys.executable, "-B", "-c", PROGRAM.format(role=role, methods=methods)]
            self.child = self.enterContext(subprocess.Popen(command, cwd=PROJECT, stdin=theirs, stdout=subprocess.PIPE, text=True))
            ours.settimeout(60)
            self.stream = self.enterContext(ours.makefile("rwb"))
        return self.ask("open", protocol=1, role=role, route="r", config="{}", **{"guarantees": [], "max_frame_bytes": 1000} | options)

    def ask(self, op, **request):
        self.write(op, **request)
        return self.read()

    def write(self, op, **request):
        frame = msgpack.packb({"op": op} | request)
        self.stream.write(len(frame).to_bytes(4, "big") + frame)
        self.stream.flush()

    def read(self):
        return msgpack.unpackb(self.stream.read(int.from_bytes(self.stream.read(4), "big")))

    def receive(self, drain=False):
        return self.ask("receive", max_messages=10, max_bytes=10000, wait_ms=1, drain=drain)

    def give(self, op, count=1, **message):
        return self.ask(op, messages=[{"payload": b"1", "id": bytes(16)} | message] * count)

    def printed(self):
        self.stream.close()
        return self.child.stdout.read().split()

    def assert_failure(self, reply, text, permanent=True):
        self.assertIn(text, reply["error"])
        self.assertEqual(reply["permanent"], permanent)

    def test_a_batch_of_several_frames_is_committed_with_its_last_one(self):
        self.open("input", "receive_batch=lambda n: [bytes(400)] * 3, commit=lambda all: print(*all), close=lambda: print('closed')")
        self.assertEqual([len(self.receive()["messages"]) for _ in range(4)], [2, 1, 2, 1])
        self.assertEqual([self.ask("ack", batch=batch) for batch in (1, 2, 3)], [{}] * 3)
        self.assertEqual(self.printed(), ["ack"] * 3 + ["nack"] * 3 + ["closed"])

    def test_rejections_keep_their_place_in_a_batch_of_several_frames(self):
        opened = self.open("input", "receive_batch=lambda n: [bytes(400)] * 3, commit=lambda all: print(*all)", guarantees=["rejects"])
        self.assertEqual((opened["rejects"], opened["reports_lag"]), (True, False))
        for _ in range(4):
            self.receive()
        for batch, rejected in enumerate(([1], None, None, [0]), 1):
            self.ask("ack", batch=batch, rejected=rejected)
        self.assertEqual(self.printed(), ["ack", "reject", "ack", "ack", "ack", "reject"])

    def test_the_lag_includes_the_rest_of_a_batch(self):
        opened = self.open("input", "receive_batch=lambda n: [bytes(400)] * 3, lag=iter([5, 5, None, -1]).__next__")
        self.assertTrue(opened["reports_lag"])
        self.assertEqual(self.ask("lag"), {"lag": 5})
        self.receive()
        self.assertEqual([self.ask("lag"), self.ask("lag")], [{"lag": 6}, {"lag": None}])
        self.assert_failure(self.ask("lag"), "not -1")

    def test_idle_is_called_while_the_host_neither_asks_nor_reads(self):
        methods = "receive_batch=lambda n: print('large') or [bytes(4 << 20)], idle=lambda: print('idle')"
        self.open("input", methods, max_frame_bytes=8 << 20)
        self.assertEqual(self.child.stdout.readline(), "idle\n")
        self.write("receive", max_messages=1, wait_ms=1)
        self.assertIn("large\n", iter(self.child.stdout.readline, ""))
        self.assertEqual(self.child.stdout.readline(), "idle\n")
        self.assertEqual(self.read()["messages"][0]["payload"], bytes(4 << 20))

    def test_the_next_request_gets_the_error_of_idle(self):
        self.open("input", "receive_batch=lambda n: ['a'], idle=lambda: print('idle') or throw(ConnectionError('down'))")
        self.assertEqual(self.child.stdout.readline(), "idle\n")
        self.assert_failure(self.receive(), "down", permanent=False)
        self.assertEqual(self.printed(), [])

    def test_no_commit_follows_a_failed_one(self):
        self.open("input", "receive_batch=lambda n: ['a'], commit=lambda all: print(*all) or throw(ConnectionError('down'))")
        self.receive()
        self.receive()
        self.assert_failure(self.ask("ack", batch=1), "down", permanent=False)
        self.assertEqual(self.printed(), ["ack"])

    def test_an_empty_source_ends_only_a_drain(self):
        self.open("input", "receive_batch=lambda n, batches=iter([None, [], [{'a': 1}]]): next(batches)")
        self.assertEqual([self.receive(), self.receive(drain=True)], [{}, {"end": True}])
        self.assertEqual(self.receive(drain=True)["messages"][0]["payload"], b'{"a":1}')
        self.assertEqual(self.receive(), {"end": True})

    def test_mistakes_of_an_input_fail_the_route(self):
        self.assert_failure(self.open("input", "receive_batch=print", guarantees=["at_least_once"]), "no method commit")
        self.assert_failure(self.open("input", "path=config['path']"), "KeyError")
        self.assert_failure(self.open("input", "path=state_dir()"), "--state-dir")
        for result, text in (("'text'", "not str"), ("[object()]", "invalid message"), ("[bytes(1000)]", "max_message_bytes")):
            self.open("input", f"receive_batch=lambda n: {result}")
            self.assert_failure(self.receive(), text)

    def test_an_unfinished_send_is_not_a_delivery(self):
        for result in ("asyncio.sleep(0)", "[concurrent.futures.Future()]", "(one for one in all)"):
            self.open("output", f"send_batch=lambda all: {result}")
            self.assert_failure(self.give("send"), "plain function")

    def test_an_output_fails_single_messages_or_its_batch(self):
        self.open("output", "send_batch=lambda all: [None, OSError('down'), NonRetryableError('bad')]")
        self.assertEqual([one and one["permanent"] for one in self.give("send", 3)["results"]], [None, False, True])
        self.assert_failure(self.give("send", 2), "down", permanent=False)
        self.open("output", "send_batch=lambda all: throw(NonRetryableError('bad'))")
        self.assertEqual([one["permanent"] for one in self.give("send", 2)["results"]], [True, True])

    def test_a_step_has_a_result_for_each_message(self):
        self.open("step", "on_receive=lambda all: [all[0], None, all[2].json() + 1, RetryableError(), KeyError(), object()]")
        results = self.give("process", 6, metadata={"a": 1})["results"]
        self.assertEqual(results[:3], [None, [], [{"payload": b"2"}]])
        self.assertEqual([one["permanent"] for one in results[3:]], [False, True, True])
        self.assert_failure(self.give("process", 7), "one item for each message")

    def test_an_io_error_of_a_step_may_be_an_outage(self):
        http_error = "__import__('urllib.error').error.HTTPError('u', {}, 'text', None, None)"
        errors = ["ConnectionError()", "TimeoutError()", http_error.format(502), http_error.format(404), "ValueError()"]
        errors += ["FileNotFoundError(2, 'text')", "__import__('gzip').BadGzipFile()"]
        self.open("step", f"on_receive=lambda all: [{', '.join(errors)}]")
        results = self.give("process", 7)["results"]
        self.assertEqual([(one["permanent"], "unavailable" in one) for one in results], [(False, True)] * 3 + [(True, False)] * 4)

    def test_a_step_keeps_tombstones_and_the_types_of_other_metadata(self):
        self.open("step", "on_send=lambda all: all[0].metadata.update(z=','.join(all[0].metadata.values())) or all")
        metadata = {"a": -1, "b": True, "c": None, "d": 1.5, "e": b"\xff"}
        expected = {"payload": None, "metadata": metadata | {"z": b"-1,true,,1.5,\xff"}}
        self.assertEqual(self.give("process", payload=None, metadata=metadata)["results"], [[expected]])

    def test_the_codec_agrees_with_msgpack(self):
        values = [sign * 2**bits for bits in range(63) for sign in (1, -1)] + [None, True, False, 0, 0.1, "é"]
        for size in (0, 15, 16, 31, 32, 256, 65536):
            values += ["x" * size, bytes(size), [None] * size, dict.fromkeys(map(str, range(size)))]
        self.assertEqual(CODEC["decode"](msgpack.packb(values)), values)
        self.assertEqual(msgpack.unpackb(CODEC["encode"](values)), values)

    def test_fuzzed_frames_are_decoded_or_refused(self):
        sample = msgpack.packb({"op": "send", "messages": [{"payload": b"abc", "metadata": {"n": 70000, "f": 0.5}}]})
        for length in range(len(sample)):
            self.assertRaises(ValueError, CODEC["decode"], sample[:length])
        chance = random.Random(1)
        for _ in range(5000):
            with contextlib.suppress(ValueError):
                CODEC["decode"](bytes(chance.randrange(256) if chance.random() < 0.05 else byte for byte in sample))


if __name__ == "__main__":
    unittest.main()
