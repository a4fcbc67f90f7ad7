"""The meilisearch input on an index that changes between runs."""

import json

import bridge
import listings
import meilisearch_server
from listings import rows
from routes import file


class Changes(listings.Case):
    def apply(self, operation, documents):
        self.write("in", "".join(json.dumps(document | {"op": operation}) + "\n" for document in documents))
        self.drain(file("in"), self.server.output("items", operation="${payload:op}"))

    def test_deletions_hide_no_document_silently(self):
        self.server = self.enterContext(meilisearch_server.Meilisearch())
        source = self.server.input("items", fields="id", group="c")
        self.apply("c", rows(9))
        self.assertEqual(self.read(source, batch_size=4), rows(9))
        self.apply("c", rows(12)[9:])
        self.apply("d", rows(2))
        self.assertEqual(self.read(source, batch_size=4), rows(12)[9:])
        self.assertIn("in the place of a deleted one", self.log)


if __name__ == "__main__":
    bridge.main()
