"""S3 on MinIO, through boto3."""

import json

import databases
from endpoint import ACCEPTS_ALL, FIRST_PASSWORD, Endpoint, NotApplicable

from adapters.aws import http_response


def set_root_password(server, password):
    """It applies from the next start on."""
    (server.folder / "password").write_text(password)
    server.environ["MINIO_ROOT_PASSWORD_FILE"] = str(server.folder / "password")
    server.login = server.login | {"secret_key": password}


def serve(link):
    server = databases.Minio(front=link.port)
    set_root_password(server, FIRST_PASSWORD)
    return server


class Bucket(Endpoint):
    input_row = 'object_store: {url: "s3://b", format: csv}'
    output_row = 'object_store: {url: "s3://b"}'
    is_main = True
    stops_at_gap = "mqbridge checkpoint"
    oversize = ACCEPTS_ALL
    expire = NotApplicable("keys are not consecutive, so no reader can see that an object has come and gone between two listings")

    def create(self):
        self.objects = {}
        self.log = ""

    def output(self):
        url = f"{'https' if self.tls else 'http'}://127.0.0.1:{self.link.port}"
        return self.server.output(self.name, format="lines", endpoint_url=url, secret_key=self.secret(), **self.tls)

    def input(self):
        return {"object_store": self.output()["object_store"] | {"poll_interval": "100ms"}}

    def list_keys(self):
        listing = self.server.client("s3").list_objects_v2(Bucket="bucket", Prefix=self.name + "/")
        return [entry["Key"] for entry in listing.get("Contents", [])]

    def write(self, payloads):
        """A recreated or restored bucket gets keys that the input has already read."""
        self.server.put(f"{self.name}/{len(self.list_keys()):06}", "\n".join(payloads) + "\n")

    def grow(self, payloads):
        self.log += "\n".join(payloads) + "\n"
        self.server.put(f"{self.name}/log", self.log)

    def touch(self):
        place = {"Bucket": "bucket", "Key": f"{self.name}/log"}
        self.server.client("s3").copy_object(**place, CopySource=place, Metadata={"seen": "yes"}, MetadataDirective="REPLACE")

    def read(self):
        for key in self.list_keys():
            if key not in self.objects and (content := self.server.get_listed(key)) is not None:
                self.objects[key] = content
        return [line for key in sorted(self.objects) for line in self.objects[key].splitlines()]

    def recreate(self):
        for key in self.list_keys():
            self.server.client("s3").delete_object(Bucket="bucket", Key=key)

    def fail_one(self, number):
        """The link changes the signed path of one prefix, which then looks like a refused login."""
        self.repeats_at_failure = self.failure_needs_witness = True
        self.cell.addCleanup(setattr, self.link, "rewrite", self.link.rewrite)
        self.link.rewrite = lambda data: data.replace(b"/denied/", b"/DENIED/")
        self.divert(number, "key_prefix", "denied", "allowed")

    def fail_all(self):
        return self.link.responding(http_response("500 Internal Server Error", "<Error><Code>InternalError</Code></Error>"))

    def full(self):
        return self.link.responding(http_response("503 Slow Down", "<Error><Code>SlowDown</Code></Error>"))

    def set_password(self, password):
        with self.server.down("kill"):
            set_root_password(self.server, password)


class Whole(Bucket):
    input_row = 'object_store: {url: "s3://b", format: whole, delete: true}'
    output_row = 'object_store: {url: "s3://b", format: whole, object_name: "${gen:uuid}"}'
    is_main = False
    grow = Endpoint.grow

    def output(self):
        return {"object_store": super().output()["object_store"] | {"format": "whole", "object_name": "${gen:uuid}"}}

    def input(self):
        options = {"format": "whole", "delete": True, "unique_keys": True, "poll_interval": "100ms"}
        return {"object_store": super().output()["object_store"] | options}

    def write(self, payloads):
        for payload in payloads:
            self.server.put(f"{self.name}/{json.loads(payload)['n']:09}", payload)
