"""An object_store input resumes inside a large object of a plugin format."""

import io
import json
import re
import struct
import unittest

import azurite
import bridge
import databases
import proxy
from parquet_oracles import pa, pq
from routes import LONG, Case, file, route

ROWS = [{"n": n, "text": f"{n:0100000}"} for n in range(120)]


def framed(rows):
    payloads = [json.dumps(row).encode() for row in rows]
    return b"FRM1" + b"".join(struct.pack(">I", len(payload)) + payload for payload in payloads) + b"\xff" * 4


def parquet(rows):
    content = io.BytesIO()
    pq.write_table(pa.Table.from_pylist(rows), content, row_group_size=10, compression="none")
    return content.getvalue()


class S3(Case):
    server_type = databases.Minio

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())

    def assert_resumes(self, encode):
        content = encode(ROWS)
        self.server.put(self.name + "/a", content)
        options = {"format": encode.__name__, "source_metadata": True}
        whole = self.received(self.server.output(self.name, **options), "envelope_text")
        self.assertTrue([json.loads(message["payload"]) for message in whole] == ROWS)

        stalling = self.scripted(*[{}] * 105, *[{"answer": "again"}] * 1000)
        running = self.host(r=route(self.server.input(self.name, **options), stalling, batch_size=1, send_window=1))
        saved = self.server.folder / f"{self.name}.json"
        self.until(lambda: saved.exists() and re.search(r" 105\b", saved.read_text()))
        running.close()

        traffic = []
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        front.rewrite = lambda data: traffic.append(len(data)) or data
        rest = self.received(self.server.input(self.name, endpoint_url=self.server.url(port=front.port), **options), "envelope_text")
        self.assertEqual([message["message_id"] for message in rest], [message["message_id"] for message in whole[105:]])
        self.assertTrue(rest == whole[105:])
        return sum(traffic) / len(content)

    def test_a_sequential_format_resumes_at_its_byte_offset(self):
        self.assert_resumes(framed)

    def test_parquet_resumes_at_its_row_group(self):
        self.assertAlmostEqual(self.assert_resumes(parquet), 2 / 12, delta=0.05)

    def test_a_truncated_parquet_object_is_named_and_the_next_is_read(self):
        self.server.put(self.name + "/a", parquet([{"n": 1}])[:-20])
        self.server.put(self.name + "/b", parquet([{"n": 2}]))
        (letter,) = self.dead_letters(self.drain(self.server.input(self.name, format="parquet"), file("out"), 1))
        self.assertIn(f"{self.name}/a cannot be read", letter["error"])
        self.assertEqual(self.lines(), ['{"n":2}'])


@unittest.skipUnless(LONG, "runs in ./dev ci long")
class Azure(S3):
    server_type = azurite.Azurite


if __name__ == "__main__":
    bridge.main()
