"""Azure Blob Storage on Azurite, through Microsoft's client."""

import azurite
from endpoint import FIRST_PASSWORD

from adapters import object_store
from adapters.aws import http_response


def serve(link):
    server = azurite.Azurite(front=link.port)
    server.key = FIRST_PASSWORD  # the suite's passwords are valid base64
    return server


class Container(object_store.Bucket):
    input_row = 'object_store: {url: "az://c", format: csv}'
    output_row = 'object_store: {url: "az://c"}'
    long_faults = ("server_crash", "replaced_secret")

    def output(self):
        url = f"{'https' if self.tls else 'http'}://127.0.0.1:{self.link.port}/mqb"
        login = {"account": "mqb", "account_key": self.secret()}
        return self.server.output(self.name, format="lines", endpoint_url=url, azure=login, **self.tls)

    def list_keys(self):
        return self.server.list_keys(self.name)

    def grow(self, payloads):
        blob = self.server.container.get_blob_client(f"{self.name}/log")
        if not blob.exists():
            blob.create_append_blob()
        blob.append_block("\n".join(payloads) + "\n")

    def touch(self):
        self.server.container.get_blob_client(f"{self.name}/log").set_blob_metadata({"seen": "yes"})

    def read(self):
        for key in self.list_keys():
            if key not in self.objects:
                self.objects[key] = self.server.get(key)
        return [line for key in sorted(self.objects) for line in self.objects[key].splitlines()]

    def recreate(self):
        for key in self.list_keys():
            self.server.container.delete_blob(key)

    def full(self):
        return self.link.responding(http_response("503 Server Busy", "<Error><Code>ServerBusy</Code></Error>"))

    def set_password(self, password):
        with self.server.down():
            self.server.key = password
