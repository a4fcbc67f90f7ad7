"""pack and unpack in routes: what goes out is what other programs read, what comes back is what went out; wrong payloads; what comes again."""
import base64
import json
import os
import pathlib
import shutil

import bridge
import dead_letters

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
ROWS = [f'{{"n":{i}}}' for i in range(100)]


def mqb(*payloads):
    return b"MQB1\x01\x00\x00\x00" + bytes([len(payloads)]) + b"".join(bytes([len(p)]) + p for p in payloads)


class Pack(dead_letters.Letters):
    def pack(self, options="", rows=ROWS, more="    batch_size: 10\n"):
        (self.folder / "in.jsonl").write_text("".join(row + "\n" for row in rows))
        self.write("routes.yaml", f"routes:\n  out:\n    exit_on_empty: true\n{more}    input: {{file: {{path: in.jsonl, format: lines, resume: false}}}}\n"
                                  f"    output:\n      dir_spool: {{path: in, emit_done: success, fsync: off}}\n      steps: [pack: {{{options}}}]\n")
        ledger = self.run_to_end().ledgers()["out"]
        self.assert_delivered(ledger, len(rows))
        return sorted((self.folder / "in").glob("*.bin"))

    def spool(self, *payloads):
        (self.folder / "in").mkdir()
        for i, payload in enumerate(payloads):
            (self.folder / "in" / f"{i:09}.bin").write_bytes(payload)
        (self.folder / "in" / "DONE").write_text("")

    def unpack(self, options="", more="", output="{file: {path: out.jsonl, format: lines}}", code=0):
        self.write("routes.yaml", f"routes:\n  orders:\n    exit_on_empty: true\n{more}    input:\n      dir_spool: {{path: in, stop_on_done: true}}\n      steps: [unpack: {{{options}}}]\n"
                                  f"    output: {output}\n")
        running = self.run_to_end(code=code)
        ledger = running.ledgers()["orders"]
        self.assert_exact(ledger)
        return {name: ledger[name] for name in bridge.COUNTERS if ledger[name]}

    def out(self, name="out.jsonl"):
        path = self.folder / name
        return path.read_text().splitlines() if path.exists() else []

    def test_what_goes_out_is_packed_and_comes_back(self):
        for form, batch in (("mqb", 7), ("benthos_binary", 512)):
            with self.subTest(form):
                chunks = self.pack(f"format: {form}, max_messages: 8", more="    batch_size: 512\n")
                self.assertEqual(len(chunks), 13)
                self.assertEqual(self.unpack(f"format: {form}", f"    batch_size: {batch}\n"), {"delivered": 13})
                self.assertEqual(self.out(), ROWS)
                (self.folder / "out.jsonl").unlink()

    def test_the_forms_byte_for_byte(self):
        chunk, = self.pack("format: benthos_binary", ['{"v":1}', '{"v":3}', "text"])
        self.assertEqual(chunk.read_bytes(), bytes.fromhex("00000003" "00000007") + b'{"v":1}' + bytes.fromhex("00000007") + b'{"v":3}' + bytes.fromhex("00000004") + b"text")
        sidecar, = [path for path in (self.folder / "in").iterdir() if path.name.startswith(chunk.stem) and path != chunk]
        self.assertEqual(json.loads(sidecar.read_text())["metadata"], {"mqb.pack.count": "3"})
        shutil.rmtree(self.folder / "in")
        chunk, = self.pack(rows=['{"v":1}', "x"])
        data = chunk.read_bytes()
        self.assertEqual(data[:9].hex(), "4d514231" "01" "00" "0300" "02")
        self.assertEqual(data[25:33], b'\x07{"v":1}')
        chunk_id = data[9:25][::-1]
        self.assertEqual(chunk_id[6] >> 4, 7)  # the id of the message from the last byte to the first
        shutil.rmtree(self.folder / "in")
        chunk, = self.pack("drop_message_id: true", ["a"])
        self.assertEqual(chunk.read_bytes()[6:8].hex(), "0100")

    def test_wrong_payloads_concern_one_message(self):
        self.spool(b"plain", mqb(b"a", b"b"), mqb(b"c")[:-1], mqb(b"d") + b"more", b"MQB1\x01\x00\x00\x00" + b"\x80" * 8 + b"\x10", b"", mqb(b"e", b"f", b"g"), mqb())
        self.assertEqual(self.unpack("max_messages: 2"), {"delivered": 1, "dead_lettered": 6, "filtered": 1})
        self.assertEqual(self.out(), ["a", "b"])
        self.assertEqual([bridge.without_step(letter["error"]) for letter in self.dlq("list")],
                         ["unpack: the payload is not a pack in the mqb format", "unpack: the packed messages of the payload are truncated",
                          "unpack: there are 4 bytes after the packed messages of the payload", "unpack: the payload announces 1152921504606846976 messages, but is too short to hold them",
                          "unpack: the packed messages of the payload are truncated", "unpack: the payload holds 3 messages, more than 2 (max_messages)"])

    def test_on_error_drop_discards_and_counts(self):
        self.spool(b"plain", mqb(b"a"))
        self.assertEqual(self.unpack("on_error: drop"), {"delivered": 1, "discarded": 1})
        self.assertEqual(self.out(), ["a"])

    def test_what_fails_for_now_brings_all_of_it_again(self):
        self.spool(mqb(b"a", b"b"), mqb(b"c"))
        self.answers([{"answer": "done"}, {"answer": "again", "text": "busy"}, {"answer": "done"}])
        self.assertEqual(self.unpack(output="{scripted: {script: orders.json, log: orders.log}}"), {"delivered": 2})
        self.assertEqual(self.sent(), ["a", "b", "c", "a", "b"])

    def test_what_is_refused_is_a_dead_letter_as_a_whole_and_a_dlq_takes_it_alone(self):
        self.spool(mqb(b"a", b"b"))
        self.answers([{"answer": "refused", "text": "no such column"}])
        scripted = "scripted: {script: orders.json, log: orders.log}"
        self.assertEqual(self.unpack(output="{" + scripted + "}"), {"dead_lettered": 1})
        letter, = self.dlq("list")
        self.assertEqual(letter["error"], "one of the 2 messages in it: no such column")
        self.assertEqual(base64.b64decode(self.dlq("show", str(letter["id"]))["payload_base64"]), mqb(b"a", b"b"))
        shutil.rmtree(self.folder / "in")
        self.spool(mqb(b"c", b"d"))
        self.unpack(output="{steps: [dlq: {endpoint: {file: {path: dead.jsonl, format: lines}}}], " + scripted + "}")
        self.assertEqual(self.out("dead.jsonl"), ["c"])

    def test_a_refused_pack_leaves_each_message_as_it_was(self):
        self.lines([b"one", b"two"])
        self.answers([dead_letters.REFUSED])
        self.write_routes(self.route(output="{steps: [dlq: {endpoint: {file: {path: dead.jsonl, format: lines}}}, pack: {}], scripted: {script: orders.json, log: orders.log}}"))
        ledger = self.run_to_end().ledgers()["orders"]
        self.assertEqual(self.out("dead.jsonl"), ["one", "two"])
        self.assertEqual(ledger["dead_lettered"], 2)

    def test_wrong_settings_and_places(self):
        rows = [("input", "pack: {}", "r.input.steps[0].pack: "), ("output", "unpack: {}", "r.output.steps[0].unpack: "),
                ("output", "pack: {max_messages: 0}", "pack.max_messages: must be at least 1"), ("output", "pack: {max_bytes: 0}", "pack.max_bytes: must be at least 1"),
                ("output", "pack: {format: zip}", '"zip" is not a valid value; expected mqb or benthos_binary'), ("input", "unpack: {max_bytes: 3}", "unpack.max_bytes: unknown key")]
        for side, what, said in rows:
            with self.subTest(what):
                other = "output" if side == "input" else "input"
                self.write("routes.yaml", f"routes:\n  r:\n    {other}:\n      file: {{path: a.txt}}\n    {side}:\n      file: {{path: b.txt}}\n      steps:\n        - {what}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                self.assertIn(said, done.stderr)


class Stack(dead_letters.Letters):
    """pack, compression and encryption, and the mirror of them."""

    LINES = ['{"id":1,"name":"Ada","country":"DE","amount":150,"items":["a","b"]}', '{"id":2,"name":"Bo","country":"FR","amount":60,"items":[]}',
             '{"id":"3","name":"Cy","country":"DE","amount":20.5}', '{"id":4,"country":"US","amount":120}', '{"id":5,"name":"Ada","country":"DE","amount":"99"}']

    def setUp(self):
        super().setUp()
        (self.folder / "in.jsonl").write_text("".join(line + "\n" for line in self.LINES))
        self.file = (GOLDEN / "25-pack-stack.yaml").read_text()

    def test_the_golden_file_brings_all_over(self):
        self.write("routes.yaml", self.file)
        ledgers = self.run_to_end().ledgers()
        self.assert_exact(ledgers["write"])
        self.assert_exact(ledgers["read"])
        self.assertEqual(ledgers["write"]["delivered"], len(self.LINES))
        self.assertEqual((self.folder / "out25.jsonl").read_text().splitlines(), self.LINES)
        self.assertEqual(self.dlq("list"), [])

    def test_with_another_key_nothing_is_lost(self):
        key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
        written, read = self.file.split("read:")
        self.write("routes.yaml", written + "read:" + read.replace(key, "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="))
        ledgers = self.run_to_end().ledgers()
        letters = self.dlq("list")
        self.assertGreater(len(letters), 0)
        self.assertEqual(ledgers["read"]["dead_lettered"], len(letters))
        self.assertEqual(ledgers["read"]["delivered"], 0)
        self.assertEqual({bridge.without_step(letter["error"]) for letter in letters}, {'encryption: the envelope cannot be decrypted: it is corrupt or was modified, or the key named "k1" is wrong'})
        # With the right key they come through: their payloads stand in the dead letters as they came.
        (self.folder / "spool25").mkdir(exist_ok=True)
        for i, letter in enumerate(letters):
            (self.folder / "spool25" / f"{i:09}.bin").write_bytes(base64.b64decode(self.dlq("show", str(letter["id"]))["payload_base64"]))
        (self.folder / "spool25" / "DONE").write_text("")
        self.write("routes.yaml", "read:" + read)
        self.run_to_end()
        self.assertEqual((self.folder / "out25.jsonl").read_text().splitlines(), self.LINES)


if __name__ == "__main__":
    bridge.main()
