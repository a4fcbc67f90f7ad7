"""`format: whole`: each object is one message."""

import json

import azurite
import bridge
import databases
import deletions
from routes import Case, file, route

OBJECTS = {"a b.txt": b"one\r\ntwo\n", "c.gz": b"\0\xff", "empty": b"", "sub/large": bytes(range(256)) * 20_000}


class Whole:
    removal = {}

    def place(self, prefix, **options):
        return self.server.output(f"{self.name}/{prefix}/", format="whole", **options)

    def put(self, objects):
        for key, content in objects.items():
            self.server.put(f"{self.name}/in/{key}", content)

    def content(self, prefix):
        return self.server.objects(f"{self.name}/{prefix}")

    def test_objects_are_copied_under_their_names_and_moved(self):
        self.put(OBJECTS)
        archive = self.place("done")["object_store"]["url"]
        for options, left in (({}, OBJECTS), ({"move_to": archive} | self.removal, {})):
            self.drain(self.place("in", **options), self.place("out", object_name="${metadata:filename}"))
            self.assertTrue(self.content("out") == OBJECTS)
            self.assertTrue(self.content("in") == left)
        self.assertTrue(self.content("done") == OBJECTS)
        self.assertIn("overlaps url", self.check(self.place("done", move_to=archive + "old/"), None).stderr)

    def test_an_equal_upload_is_read_again_and_an_oversized_one_is_kept(self):
        self.put({"large": b"12345"})
        source = self.place("in", delete=True, max_message_bytes=4, poll_interval="20ms", **self.removal)
        running = self.host(r=route(source, file("out")))
        for count in (1, 2):
            self.put({"small": b"1"})
            self.until(lambda expected=["1"] * count: self.lines() == expected and self.count_left() == 1)
        self.stop(running)
        self.assertEqual(self.content("in"), {"large": b"12345"})
        self.assertEqual(len(self.dead_letters(running)), 1)

    def test_a_delete_removes_its_object_only_on_request(self):
        deletions.assert_policies(self, lambda name, **more: self.place(name, object_name="${metadata:key}", **more), self.content)

    def test_a_name_cannot_leave_its_prefix(self):
        source = self.append(json.dumps({"name": name}) for name in ("../a", "/a", "a/", "a/../../b", "good"))
        running = self.host("--drain", r=route(source, self.place("out", object_name="${payload:name}")))
        running.end()
        self.assertEqual(len(self.dead_letters(running)), 4)
        self.assertEqual(list(self.server.objects(self.name)), ["out/good"])


class S3(Whole, Case):
    removal = {"unique_keys": True}

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Minio())

    def count_left(self):
        return self.server.client("s3").list_objects_v2(Bucket="bucket", Prefix=f"{self.name}/in/")["KeyCount"]

    def test_nothing_is_deleted_on_a_service_that_ignores_conditions(self):
        self.put({"a": b"1"})
        running = self.host("--drain", r=route(self.place("in", delete=True), file("out")))
        self.assertNotEqual(running.end(), 0)
        self.assertIn("unique_keys: true", running.text)
        self.assertEqual(self.content("in"), {"a": b"1"})

    def test_an_overwrite_despite_unique_keys_fails_the_route(self):
        """The join withholds the first acknowledgement until a second message arrives."""
        self.put({"a": b"1"})
        join = {"weak_join": {"group_by": "group", "expected_count": 2, "timeout": "10m"}}
        steps = [{"metadata": {"set": {"group": "all"}}}, join]
        source = self.place("in", delete=True, poll_interval="20ms", **self.removal) | {"steps": steps}
        running = self.host(r=route(source, file("out")))
        self.until(lambda: self.status(running).get("received") == 1)
        self.put({"a": b"2", "b": b"3"})
        self.assertNotEqual(running.end(), 0)
        self.assertIn("was overwritten and is kept", running.text)
        self.assertEqual(self.content("in")["a"], b"2")


class Azure(Whole, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(azurite.Azurite())

    def count_left(self):
        return len(self.server.list_keys(f"{self.name}/in"))


if __name__ == "__main__":
    bridge.main()
