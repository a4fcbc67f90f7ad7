"""Meilisearch, and a plain HTTP client for it."""

import contextlib
import http.client
import json
import os
import subprocess
import unittest

import servers


class Meilisearch(servers.Server):
    """Only in the long tests, which install it on first use."""

    type = script = "meilisearch"
    key = "a-master-key-for-tests"

    def __init__(self, front=None):
        if not os.environ.get("MQB_LONG"):
            raise unittest.SkipTest("runs on Meilisearch, in ./dev ci long")
        subprocess.run([servers.HERE / "install-meilisearch.sh"], check=True)
        super().__init__(front=front)
        self.environ["MEILI_MASTER_KEY"] = self.key

    def queue(self, name):
        options = {"index": name, "api_key": self.key}
        return options, options | {"key": "id"}

    def documents(self, index):
        """A missing index has none."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            connection.request("GET", f"/indexes/{index}/documents?limit=1000000", headers={"Authorization": f"Bearer {self.key}"})
            response = connection.getresponse()
            return [] if response.status == 404 else json.load(response)["results"]
