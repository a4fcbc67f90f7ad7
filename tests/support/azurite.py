"""Microsoft's emulator of Azure Blob Storage, with Microsoft's client."""

import base64
import datetime
import importlib
import sys
import warnings

import servers

sys.path.insert(0, f"{servers.CACHE}/azurite/client")
blob = importlib.import_module("azure.storage.blob")


class Azurite(servers.Server):
    """It has the account mqb with the container box."""

    type, script = "object_store", "azurite"
    keeps_all_when_killed = False
    scheme = "http"
    key = base64.b64encode(b"the key of the test account").decode()

    def secured(self):
        self.front, self.scheme = self.port, "https"
        return ""

    def start(self):
        self.environ["AZURITE_ACCOUNTS"] = f"mqb:{self.key}"
        super().start()
        warnings.filterwarnings("ignore", "unclosed")
        login = {"account_name": "mqb", "account_key": self.key}
        self.container = blob.ContainerClient(self.url(port=self.port), "box", login, connection_verify=str(self.folder / "ca.pem"))
        if not self.container.exists():
            self.container.create_container()

    def url(self, host="127.0.0.1", port=None):
        return f"{self.scheme}://{'localhost' if self.scheme == 'https' else host}:{port or self.front}/mqb"

    def output(self, name, **more):
        login = {"account": "mqb", "account_key": self.key}
        return {self.type: {"url": f"az://box/{name}", "format": "envelope", "endpoint_url": self.url(), "azure": login} | more}

    def input(self, name, **more):
        saved = {"group": "c", "checkpoint_store": f"file://{self.folder}/{name}.json", "poll_interval": "50ms"}
        return self.output(name, **saved | more)

    def signature(self, permission, hours=1):
        expiry = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)
        return blob.generate_container_sas("mqb", "box", self.key, permission=permission, expiry=expiry)

    def put(self, key, content):
        self.container.upload_blob(key, content, overwrite=True)

    def get(self, key):
        return self.container.download_blob(key).readall()

    def list_keys(self, prefix):
        return list(self.container.list_blob_names(name_starts_with=prefix + "/"))

    def objects(self, prefix):
        """Their content by key."""
        return {key.removeprefix(prefix + "/"): self.get(key) for key in self.list_keys(prefix) if "/_mqbridge/" not in key}
