"""The properties of written objects, as the providers' own clients read them."""

import base64

import azurite
import bridge
import databases
from routes import Case

TAGS = {"team": "a b", "path": "x/y"}
CONTENT_TYPE = "text/plain; charset=utf-8"
LINES = {"one_part": ["x"], "two_parts": ["x" * 999] * 6000}
OPTIONS = {"format": "lines", "rolling": {"every": "1h"}, "part_bytes": "5MiB", "content_type": CONTENT_TYPE, "tags": TAGS}


class MinioWithKms(databases.Minio):
    def start(self):
        self.environ["MINIO_KMS_SECRET_KEY"] = "orders:" + base64.b64encode(bytes(32)).decode()
        super().start()


class S3(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(MinioWithKms())

    def heads(self, prefix):
        client = self.server.client("s3")
        keys = [entry["Key"] for entry in client.list_objects_v2(Bucket="bucket", Prefix=prefix)["Contents"]]
        return {key: client.head_object(Bucket="bucket", Key=key) for key in keys}

    def test_small_and_large_objects_have_the_properties(self):
        for prefix, lines in LINES.items():
            self.send(lines, self.server.output(prefix, storage_class="REDUCED_REDUNDANCY", kms_key_id="orders", **OPTIONS))
            ((key, head),) = self.heads(prefix).items()
            self.assertEqual((head["ContentType"], head["StorageClass"]), (CONTENT_TYPE, "REDUCED_REDUNDANCY"))
            self.assertEqual(head["ServerSideEncryption"], "aws:kms")
            self.assertIn("orders", head["SSEKMSKeyId"])
            tags = self.server.client("s3").get_object_tagging(Bucket="bucket", Key=key)["TagSet"]
            self.assertEqual({tag["Key"]: tag["Value"] for tag in tags}, TAGS)

    def test_an_object_with_a_content_encoding_is_read_back(self):
        self.send(["x"], self.server.output(self.name, format="lines", compression="gzip", content_encoding="gzip"))
        self.assertEqual([head["ContentEncoding"] for head in self.heads(self.name).values()], ["gzip"])
        self.assertEqual(self.received(self.server.input(self.name, format="lines", compression="auto")), ["x"])

    def test_the_position_index_is_only_encrypted(self):
        position = {"mqb.src.kafka_topic": "t", "mqb.src.kafka_partition": "0", "mqb.src.kafka_offset": "${payload:n}"}
        target = self.server.output(self.name, name_by="source_position", server_side_encryption="AES256", **OPTIONS)
        self.send(['{"n":0}', '{"n":2}'], target | {"steps": [{"metadata": {"set": position}}]})
        found = {("_mqbridge/" in key, head["ContentType"], head["ServerSideEncryption"]) for key, head in self.heads(self.name).items()}
        self.assertEqual(found, {(False, CONTENT_TYPE, "AES256"), (True, "application/octet-stream", "AES256")})

    def test_mistakes(self):
        self.assert_refused(
            [
                ("output", {"content_type": "a\nb"}, "printable ASCII"),
                ("output", {"tags": dict.fromkeys("abcdefghijk", "x")}, "at most ten"),
                ("output", {"kms_key_id": "k", "server_side_encryption": "AES256"}, "needs server_side_encryption"),
            ]
        )
        local = {"object_store": {"url": f"file://{self.folder}/objects", "tags": TAGS}}
        self.assertIn("does not apply to a local directory", self.check({"static": "x"}, local).stderr)


class Azure(Case):
    def test_small_and_large_blobs_have_the_properties(self):
        server = self.enterContext(azurite.Azurite())
        for prefix, lines in LINES.items():
            self.send(lines, server.output(prefix, storage_class="Cool", content_encoding="identity", **OPTIONS))
            (key,) = server.list_keys(prefix)
            client = server.container.get_blob_client(key)
            properties = client.get_blob_properties()
            content = properties.content_settings
            self.assertEqual((content.content_type, content.content_encoding, properties.blob_tier), (CONTENT_TYPE, "identity", "Cool"))
            self.assertEqual(client.get_blob_tags(), TAGS)


if __name__ == "__main__":
    bridge.main()
