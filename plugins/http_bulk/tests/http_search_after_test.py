"""The http input on OpenSearch's search_after, as docs/tasks/read-a-web-api.md configures it."""

import bridge
import listings
import search_servers
from listings import poll


class SearchAfter(listings.Case):
    def test_an_index_is_read_and_resumed_with_exact_sort_values(self):
        server = self.enterContext(search_servers.OpenSearch.shared())
        documents = [{"id": 2**60 + number} for number in range(12)]
        pages = {
            "body": '{"size": {limit}, "sort": ["id"], "search_after": {cursor}}',
            "items": "/hits/hits",
            "payload": "/_source",
            "cursor": {"item": "/sort", "start": [-1]},
        }
        source = poll(f"{server.url()}/{self.name}/_search?allow_partial_search_results=false", pages)
        for added in (documents[:7], documents[7:]):
            for document in reversed(added):
                server.call("POST", f"/{self.name}/_doc", document)
            server.call("POST", f"/{self.name}/_refresh")
            self.assertEqual(self.read(source, batch_size=3), added)


if __name__ == "__main__":
    bridge.main()
