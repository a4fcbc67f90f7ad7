"""OpenSearch and Elasticsearch, and a plain HTTP client for them."""

import contextlib
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import unittest

import servers


class SearchServer(servers.Server):
    type, script, program = "elasticsearch", "opensearch", "java"

    def __exit__(self, *_):
        private = (self.folder / "private").resolve()
        super().__exit__()
        shutil.rmtree(private, ignore_errors=True)

    def url(self, host="127.0.0.1", port=None):
        return f"http://{host}:{port or self.front}"

    def queue(self, name):
        return {}, {"index": name}

    def request(self, method, path, body=None):
        """Takes bytes or a value for JSON. Returns the status and the parsed body."""
        data = body if isinstance(body, bytes | None) else json.dumps(body)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            connection.request(method, path, data, {"Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, json.load(response)

    def relay(self, call):
        """Answers a request to an aws_stub.Stub with this server's response."""
        status, result = self.request(call.command, call.path, call.body)
        call.reply(result, status)

    def call(self, method, path, body=None):
        status, result = self.request(method, path, body)
        assert status < 300, (status, result)
        return result

    def hits(self, index):
        """Every document with its `_id`, `_version` and `_seq_no`. A missing index has none."""
        self.call("POST", f"/{index}/_refresh?ignore_unavailable=true")
        query = {"size": 10_000, "version": True, "seq_no_primary_term": True, "sort": ["_doc"]}
        path = f"/{index}/_search?ignore_unavailable=true&scroll=2m"
        status, page = self.request("POST", path, query)
        if status >= 300:  # an index that is being created has no started shard
            self.call("GET", f"/_cluster/health/{index}?wait_for_active_shards=1&wait_for_no_initializing_shards=true")
            page = self.call("POST", path, query)
        hits = list(page["hits"]["hits"])
        while len(page["hits"]["hits"]) == query["size"]:
            page = self.call("POST", "/_search/scroll", {"scroll": "2m", "scroll_id": page["_scroll_id"]})
            hits += page["hits"]["hits"]
        if "_scroll_id" in page:
            self.request("DELETE", "/_search/scroll", {"scroll_id": page["_scroll_id"]})
        return hits

    def documents(self, index):
        return {hit["_id"]: hit["_source"] for hit in self.hits(index)}

    @contextlib.contextmanager
    def blocked(self, index, block="read_only_allow_delete"):
        """The default is the block of a full disk: each write is an item with status 429. With `write`, the status is 403."""
        self.call("PUT", f"/{index}/_settings", {f"index.blocks.{block}": True})
        try:
            yield
        finally:
            self.call("PUT", f"/{index}/_settings", {f"index.blocks.{block}": None})


class OpenSearch(SearchServer):
    def __init__(self, extra="", front=None):
        if not pathlib.Path(servers.CACHE, "opensearch.done").exists():
            raise unittest.SkipTest("needs OpenSearch: ./dev setup")
        super().__init__(extra, front)

    @classmethod
    def shared(cls):
        return super().shared("opensearch")


class Elasticsearch(SearchServer):
    """Only in the long tests, which install it on first use. It has no data streams."""

    def __init__(self, extra="", front=None):
        if not os.environ.get("MQB_LONG"):
            raise unittest.SkipTest("runs on Elasticsearch, in ./dev ci long")
        subprocess.run([servers.HERE / "install-opensearch.sh", "elasticsearch"], check=True)
        super().__init__(extra, front)
        self.environ["MQB_SEARCH_ENGINE"] = "elasticsearch"
