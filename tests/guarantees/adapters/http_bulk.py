"""The output of http_bulk on OpenSearch, which generates the ids so that every repeat is visible."""

import json

from adapters import opensearch

serve = opensearch.serve


class Items(opensearch.Index):
    output_row = 'http_bulk: {url: "http://h", upsert: {path: /p}}'
    is_main = False

    def output(self):
        result = {"items": {"path": "/items", "error": "/index/error/reason"}}
        action = json.dumps({"index": {"_index": self.index} if self.index else {}})
        upsert = {"path": f"/{self.name}/_bulk", "action": action, "result": result}
        url = f"{'https' if self.tls else 'http'}://127.0.0.1:{self.link.port}"
        headers = {"authorization": f"ApiKey {self.secret()}"}
        return {"http_bulk": {"url": url, "headers": headers, "upsert": upsert} | self.options | self.tls}
