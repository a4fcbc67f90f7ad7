"""Each object is decoded by its own name and bytes, and one that cannot be decoded does not stop the others."""

import gzip
import json
import os
import random
import subprocess
import urllib.parse
from collections.abc import Callable
from typing import Any

import bridge
import databases
from aws_stub import Handler, Stub
from routes import Case, file, numbers, route


def text_of(lines: list[str]) -> bytes:
    return "".join(f"{line}\n" for line in lines).encode()


class Directory(Case):
    def put(self, objects: dict[str, bytes]) -> None:
        for key, content in objects.items():
            path = self.folder / "store" / key
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)

    def resuming(self, **options: Any) -> dict[str, Any]:
        return self.source(format="lines", group="c", checkpoint_store=f"file://{self.folder}/saved.json", **options)

    def source(self, name: str = "", **options: Any) -> dict[str, Any]:
        return {"object_store": {"url": f"file://{self.folder}/store/{name}"} | options}

    def drain_with_state(self, source: dict[str, Any]) -> subprocess.CompletedProcess[str]:
        routes = {"r": {"input": source, "output": {"file": {"path": "-", "format": "lines"}}}}
        path = self.write("r.json", json.dumps({"routes": routes}))
        result: subprocess.CompletedProcess[str] = self.bridge("run", path, "--drain")
        return result

    def test_the_first_bytes_select_the_compression_and_the_encoding(self) -> None:
        self.put({"a": b"1\n", "b": gzip.compress(b"2\n"), "c.log": gzip.compress("3\n".encode("utf-16")), "d": b""})
        self.assertEqual(self.received(self.source(format="jsonl")), list("123"))

    def test_a_configured_compression_is_not_overridden(self) -> None:
        self.put({"a": gzip.compress(b"1\n"), "b": b"2\n"})
        self.drain(self.source(format="lines", compression="none"), file("out"), 1)
        self.assertEqual(self.lines(), ["2"])

    def test_a_detected_archive_that_grows_delivers_only_its_new_records(self) -> None:
        source = self.source(format="lines", group="c", checkpoint_store=f"file://{self.folder}/saved.json")
        members = b""
        for lines in (numbers(3), numbers(3, 3)):
            members += gzip.compress(text_of(lines), compresslevel=0)
            self.put({"a": members})
            self.assertEqual(self.received(source), lines)

    def test_a_partition_that_is_not_utf8_stays_percent_encoded(self) -> None:
        self.put({"d=caf%E9/a.jsonl": b"{}\n", "d=caf\udce9/b.jsonl": b"{}\n"})
        self.assertEqual(self.drain_with_state(self.source()).stdout.split(), ['{"d":"caf%E9"}'] * 2)

    def test_each_name_selects_its_format(self) -> None:
        self.put({"a.csv.gz": gzip.compress(b"n\n1\n"), "b.json": b'[{"n":2}]', "d=x/c.jsonl": b'{"n":3}\n', "d=x/e.log.1": b"four\n"})
        result = self.drain_with_state(self.source())
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(result.stdout.split(), ['{"n":"1"}', '{"n":2}', '{"n":3,"d":"x"}', "four"])

    def test_a_drain_that_skips_objects_fails_and_keeps_the_position_of_the_others(self) -> None:
        self.put({"a.log": b"1\n", "b.pdf": b"%PDF", "c.log.gz": gzip.compress(b"2\n")[:-4], "d.log": b"3\n"})
        result = self.drain_with_state(self.source())
        self.assertEqual((result.returncode, result.stdout.split()), (1, list("123")), result.stderr)
        self.assertRegex(result.stderr, "2 files were not read completely; the first: .*b.pdf")
        self.assertEqual(len(list((self.folder / "store").iterdir())), 4)
        self.assertEqual(self.drain_with_state(self.source()).stdout, "")

    def test_a_corrected_route_reads_the_objects_that_it_could_not_decode(self) -> None:
        self.put({"a": b"1\n", "b": b"2\n" * 100, "c": b"3\n"})
        for age, key in enumerate("abc"):
            os.utime(self.folder / "store" / key, (0, 1000 * age))
        for letters in (1, 0):
            running = self.drain(self.resuming(max_object_bytes=100), file("out"), 1)
            self.assertEqual((self.lines(), len(self.dead_letters(running))), (["1", "3"], letters))
        self.assertEqual(self.received(self.resuming()), ["2"] * 100)
        self.assertEqual(self.received(self.resuming()), [])

    def test_a_damaged_object_does_not_repeat_its_first_records(self) -> None:
        self.put({"a": gzip.compress(b"1\n2\n")[:-4], "b": gzip.compress(b"3\n")[:-4], "c": b"4\n"})
        for _ in range(3):
            self.drain(self.resuming(on_change="reread"), file("out"), 1)
            self.assertEqual(self.lines(), list("1234"))

    def test_the_position_forgets_a_damaged_object_that_is_skipped_excluded_or_deleted(self) -> None:
        self.put(dict.fromkeys("abc", gzip.compress(b"1\n")[:-4]))
        self.drain(self.resuming(), file("out"), 1)
        (self.folder / "store/c").unlink()
        running = self.drain(self.resuming(on_decode_error="skip", exclude=["b"]), file("out"))
        self.assertEqual(self.counts(running), {"objects_skipped": 1})
        self.assertNotIn("undecodable", (self.folder / "saved.json").read_text())
        self.drain(self.resuming(exclude=["b"]), file("out"))

    def test_a_drain_that_skips_a_file_or_an_object_delivers_what_the_output_holds(self) -> None:
        self.put({"a": b"1\n", "b": gzip.compress(b"2\n")[:-4], "c": b"3\n"})
        sources = {"objects": self.source(format="lines"), "files": file("store/*"), "inbox": file("store/*", move_to="done")}
        for name, source in sources.items():
            target = {"url": f"file://{self.folder}/{name}/", "format": "lines", "rolling": {"every": "5m"}}
            self.assertIn("was not read completely", self.drain(source, {"object_store": target}, 1).text)
            self.assertEqual(self.received({"object_store": {"url": target["url"], "format": "lines"}}), list("123"), name)

    def test_a_prefix_without_text_objects_needs_a_format(self) -> None:
        self.put({"a.parquet": b"1\n", "b": b"2\n"})
        result = self.drain_with_state(self.source())
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, "format: is missing, and objects such as .*a.parquet")
        self.assertNotIn("skipped", result.stderr)
        self.assertIn("format: is missing", self.bridge("check", "r.json", "--connect").stdout)
        self.assertEqual(self.drain_with_state(self.source(format="lines")).stdout.split(), ["1", "2"])

    def test_an_unknown_name_before_the_text_objects_is_kept_for_a_later_run(self) -> None:
        self.put({"a.dat": b"1\n", "b.log": b"2\n"})
        self.assertEqual(self.drain_with_state(self.source()).stdout.split(), ["2"])
        self.assertEqual(self.drain_with_state(self.source(format="lines")).stdout.split(), ["1"])

    def test_excluded_objects_are_not_read(self) -> None:
        self.put({"a.log": b"1\n", "a.crc": b"2\n", "old/1/b.log": b"3\n", "new/b.crc": b"4\n", "new/old.log": b"5\n"})
        for name in ("", "**"):
            self.assertEqual(self.received(self.source(name, format="lines", exclude=["*.crc", "old/"])), ["1", "5"])

    def test_a_loop_of_links_fails_the_route(self) -> None:
        (self.folder / "store").symlink_to("store")
        self.assertIn("symbolic links", self.send(["1"], self.source("below/", format="lines"), code=1).text)


class Transcoding(Case):
    """Imitates Google Cloud Storage, which decompresses a gzip-encoded object and ignores its range unless the request accepts gzip."""

    def source(self, objects: dict[str, bytes], transcodes: Callable[[str, bool], bool]) -> dict[str, Any]:
        def script(call: Handler) -> None:
            self.assertNotIn("accept-encoding", call.headers["authorization"])
            key = urllib.parse.urlsplit(call.path).path.removeprefix("/bucket/")
            if not key:
                entry = "<Contents><Key>{}</Key><ETag>v</ETag><Size>{}</Size></Contents>"
                entries = (entry.format(name, len(data)) for name, data in objects.items())
                call.reply(f"<ListBucketResult>{''.join(entries)}</ListBucketResult>")
                return
            body, status = objects[key], 200
            if transcodes(key, "gzip" in call.headers.get("accept-encoding", "")):
                body = gzip.decompress(body) if body.startswith(b"\x1f\x8b") else gzip.compress(body)
            elif "range" in call.headers:
                first, last = map(int, call.headers["range"].removeprefix("bytes=").split("-"))
                body, status = body[first : last + 1], 206
            call.send_response(status)
            call.send_header("content-length", str(len(body)))
            call.end_headers()
            call.wfile.write(body)

        stub = self.enterContext(Stub(script))
        return {"object_store": {"url": "s3://bucket/", "format": "lines", "endpoint_url": stub.url} | databases.Aws.login}

    def three_objects(self) -> dict[str, bytes]:
        return {"a": text_of(numbers(100)), "b": gzip.compress(text_of(numbers(100, 100))), "c": text_of(numbers(100, 200))}

    def test_a_gzip_encoded_object_is_read(self) -> None:
        source = self.source(self.three_objects(), lambda key, accepts_gzip: key == "b" and not accepts_gzip)
        self.assertEqual(self.received(source), numbers(300))

    def test_a_gzip_encoded_object_of_several_ranges_is_read(self) -> None:
        lines = [random.randbytes(5000).hex() for _ in range(500)]
        source = self.source({"a": gzip.compress(text_of(lines), compresslevel=0)}, lambda _, accepts_gzip: not accepts_gzip)
        self.assertTrue(self.received(source) == lines)

    def test_a_proxy_that_compresses_on_request_changes_nothing(self) -> None:
        source = self.source(self.three_objects(), lambda key, accepts_gzip: (key == "b") != accepts_gzip)
        self.assertEqual(self.received(source), numbers(300))

    def test_an_object_that_never_has_its_size_is_skipped(self) -> None:
        running = self.host("--drain", r=route(self.source(self.three_objects(), lambda key, _: key == "b"), file("out")))
        self.assertEqual(running.end(), 1)
        self.assertIn("s3://bucket/b cannot be read: the service sends 400 bytes", running.text)
        self.assertEqual(self.lines(), numbers(100) + numbers(100, 200))


if __name__ == "__main__":
    bridge.main()
