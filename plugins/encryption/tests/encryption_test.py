"""encryption in routes: what goes out cannot be read or changed, what comes back is what went out; C098: wrong keys and flipped bits."""
import base64
import json

import bridge
import dead_letters

KEY = base64.b64encode(bytes(range(32))).decode()
OTHER_KEY = base64.b64encode(b"a secret of the other tenant ...").decode()
ROWS = [f'{{"n":{i},"text":"a plain text {i}"}}' for i in range(50)]
CLOSED = 'encryption: the envelope cannot be decrypted: it is corrupt or was modified, or the key named "default" is wrong'


class Encryption(dead_letters.Letters):
    def seal(self, options=f"key: {KEY}", rows=ROWS):
        (self.folder / "in.jsonl").write_text("".join(row + "\n" for row in rows))
        self.write("routes.yaml", f"routes:\n  out:\n    exit_on_empty: true\n    input: {{file: {{path: in.jsonl, format: lines, resume: false}}}}\n"
                                  f"    output:\n      dir_spool: {{path: spool, emit_done: success, fsync: off}}\n      steps: [encryption: {{{options}}}]\n")
        self.run_to_end()
        return sorted((self.folder / "spool").glob("*.bin"))

    def open(self, options=f"key: {KEY}", more="", code=0):
        self.write("routes.yaml", f"routes:\n  back:\n    exit_on_empty: true\n{more}    input:\n      dir_spool: {{path: spool, stop_on_done: true}}\n      steps: [encryption: {{{options}}}]\n"
                                  "    output: {file: {path: out.jsonl, format: lines}}\n")
        running = self.run_to_end(code=code)
        self.said = running.text
        ledger = running.ledgers()["back"]
        self.assert_exact(ledger)
        return {name: ledger[name] for name in bridge.COUNTERS if ledger[name]}

    def out(self):
        path = self.folder / "out.jsonl"
        return path.read_text().splitlines() if path.exists() else []

    def test_what_goes_out_is_sealed_and_comes_back(self):
        for cipher, number, nonce in (("xchacha20poly1305", 0, 24), ("aes256gcm", 1, 12)):
            with self.subTest(cipher):
                chunks = self.seal(f"key: {KEY}, key_id: k1, cipher: {cipher}")
                self.assertEqual(len(chunks), len(ROWS))
                nonces = set()
                for row, chunk in zip(ROWS, chunks):
                    data = chunk.read_bytes()
                    self.assertEqual(data[:5], bytes([1, number, 2]) + b"k1")
                    self.assertEqual(len(data), 5 + nonce + len(row) + 16)
                    self.assertNotIn(b"plain", data)
                    nonces.add(data[5:5 + nonce])
                self.assertEqual(len(nonces), len(ROWS))
                # An input sees the cipher in the payload, and finds the key by its name.
                self.assertEqual(self.open(f"key: {OTHER_KEY}, decrypt_keys: {{k1: {KEY}}}"), {"delivered": len(ROWS)})
                self.assertEqual(self.out(), ROWS)
                (self.folder / "out.jsonl").unlink()

    def test_C098_a_wrong_key_loses_nothing(self):
        sealed = [chunk.read_bytes() for chunk in self.seal()]
        self.assertEqual(self.open(f"key: {OTHER_KEY}"), {"dead_lettered": len(ROWS)})
        self.assertEqual(self.out(), [])
        letters = self.dlq("list")
        self.assertEqual([bridge.without_step(letter["error"]) for letter in letters], [CLOSED] * len(ROWS))
        for letter, data in zip(letters, sealed):
            self.assertEqual(base64.b64decode(self.dlq("show", str(letter["id"]))["payload_base64"]), data)

    def test_C098_with_on_error_stop_a_wrong_key_leaves_all_at_the_source(self):
        chunks = self.seal()
        self.open(f"key: {OTHER_KEY}", "    on_error: stop\n", code=1)
        self.assertIn(CLOSED, self.said)
        self.assertEqual(sorted((self.folder / "spool").glob("*.bin")), chunks)
        self.assertEqual(self.open(), {"delivered": len(ROWS)})
        self.assertEqual(self.out(), ROWS)

    def test_C098_damage_concerns_one_message(self):
        chunks = self.seal(rows=ROWS[:6])
        data = [chunk.read_bytes() for chunk in chunks]
        chunks[0].write_bytes(data[0][:-1] + bytes([data[0][-1] ^ 1]))
        chunks[1].write_bytes(data[1][:30])
        chunks[2].write_bytes(b"plain text")
        chunks[3].write_bytes(data[3].replace(b"default", b"another"))
        self.assertEqual(self.open(), {"delivered": 2, "dead_lettered": 4})
        self.assertEqual(self.out(), ROWS[4:6])
        self.assertEqual([bridge.without_step(letter["error"]) for letter in self.dlq("list")],
                         [CLOSED, "encryption: the envelope is truncated", "encryption: the envelope has the unknown version 112", 'encryption: there is no key named "another"'])

    def test_on_error_drop_discards_counts_and_tells_once(self):
        self.seal()
        self.assertEqual(self.open(f"key: {OTHER_KEY}, on_error: drop"), {"discarded": len(ROWS)})
        self.assertEqual(self.said.count("the message is discarded, and further ones are only counted"), 1)

    def test_metadata_that_are_authenticated(self):
        options = f"key: {KEY}, authenticate_metadata: [mq_bridge.original_format]"
        chunks = self.seal(options, ROWS[:3])
        for chunk in chunks:
            self.assertEqual(chunk.read_bytes()[:10], b"\x02\x00\x07default")
        sidecar = next(path for path in (self.folder / "spool").iterdir() if path.name.startswith(chunks[1].stem) and path != chunks[1])
        self.assertIn("mq_bridge.original_format", sidecar.read_text())
        changed = json.loads(sidecar.read_text())
        changed["metadata"]["mq_bridge.original_format"] = "json"
        sidecar.write_text(json.dumps(changed))
        self.assertEqual(self.open(options), {"delivered": 2, "dead_lettered": 1})
        self.assertEqual(self.out(), [ROWS[0], ROWS[2]])
        self.assertEqual([bridge.without_step(letter["error"]) for letter in self.dlq("list")], [CLOSED])

    def test_without_the_list_nothing_opens_and_nothing_is_lost(self):
        self.seal(f"key: {KEY}, authenticate_metadata: [mq_bridge.original_format]", ROWS[:3])
        self.assertEqual(self.open(), {"dead_lettered": 3})
        self.assertEqual({bridge.without_step(letter["error"]) for letter in self.dlq("list")}, {"encryption: the envelope was encrypted with authenticate_metadata, which is not set here"})

    def test_an_earlier_dlq_gets_the_payload_as_it_was(self):
        self.lines([b"one", b"two"])
        self.answers([dead_letters.REFUSED] * 2)
        output = f"{{steps: [dlq: {{endpoint: {{file: {{path: dead.jsonl, format: lines}}}}}}, encryption: {{key: {KEY}}}], scripted: {{script: orders.json, log: orders.log}}}}"
        self.write_routes(self.route(output=output))
        self.run_to_end()
        self.assertEqual((self.folder / "dead.jsonl").read_text().splitlines(), ["one", "two"])
        for line in self.sent():
            self.assertNotIn("one", line)

    def test_keys_are_never_shown(self):
        secret = base64.b64encode(b"no 32 bytes, but secret").decode()
        for key, said in ((secret, "decrypt_keys: must be exactly 32 bytes in base64"), (OTHER_KEY, None)):
            self.lines([b"one"])
            entry = f"[encryption: {{key: {KEY}, decrypt_keys: {{old: {key}}}}}]"
            self.write("routes.yaml", f"routes:\n  orders:\n    exit_on_empty: true\n    input: {{file: {{path: orders.txt, format: lines}}, steps: {entry}}}\n"
                                      f"    output: {{file: {{path: out.txt}}, steps: {entry}}}\n")
            for command in (["check", "routes.yaml"], ["check", "--json", "routes.yaml"], ["check", "--connect", "routes.yaml"],
                            ["run", "routes.yaml", "--log-level", "debug"], ["dlq", "list", "--json"], ["describe", "encryption"]):
                with self.subTest(command):
                    done = self.bridge(*command)
                    text = done.stdout + done.stderr
                    for value in (key, KEY):
                        self.assertNotIn(value, text)
                    if said and command[0] in ("check", "run"):
                        self.assertIn(said.replace(": ", '","text":"') if "--json" in command else said, text)

    def test_wrong_settings(self):
        rows = [("encryption: {}", "r.output.steps[0].encryption.key: missing"),
                (f"encryption: {{key: {KEY}, cipher: des}}", '"des" is not a valid value; expected xchacha20poly1305 or aes256gcm'),
                ("encryption: {key: c2VjcmV0}", "key: must be exactly 32 bytes in base64"),
                (f"encryption: {{key: {KEY}, authenticate_metadata: [mqb.src.offset]}}", "is source metadata, which is never sent and cannot be authenticated")]
        for what, said in rows:
            with self.subTest(what):
                self.write("routes.yaml", f"routes:\n  r:\n    input:\n      file: {{path: a.txt}}\n    output:\n      file: {{path: b.txt}}\n      steps:\n        - {what}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                self.assertIn(said, done.stderr)
                self.assertRegex(done.stderr, r"(?m)^routes\.yaml:8:\d+: ")


if __name__ == "__main__":
    bridge.main()
