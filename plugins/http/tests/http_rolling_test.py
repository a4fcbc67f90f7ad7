"""Uploads to an output that holds many messages before it acknowledges one."""

import bridge
import web

BODY = b"".join(b"%d\n" % n for n in range(30_000))


class Rolling(web.Case):
    def store(self):
        """Writes an object only when it has all of BODY."""
        return {"object_store": {"url": f"file://{self.folder}/store", "format": "raw", "rolling": {"every": "1h", "max_bytes": len(BODY)}}}

    def assert_one_object(self, **options):
        self.listen(self.store(), **options)
        self.assertEqual(self.post(BODY, {"content-type": "application/x-ndjson"}).status, 202)
        self.assertTrue([path.read_bytes() for path in self.folder.rglob("*.bin")] == [BODY])

    def test_a_file_becomes_one_object(self):
        self.assert_one_object(format="jsonl")

    def test_a_stream_becomes_one_object(self):
        self.assert_one_object(receive_streamable=True)

    def test_a_timeout_names_the_options(self):
        running = self.listen(self.store(), format="jsonl", request_timeout="200ms")
        self.assertEqual(self.post(b"1\n").status, 504)
        self.assertTrue(running.wait_for("rolling.every"))


if __name__ == "__main__":
    bridge.main()
