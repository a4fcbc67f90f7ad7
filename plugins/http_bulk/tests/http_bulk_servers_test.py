"""http_bulk on OpenSearch, and the meilisearch endpoint on Meilisearch."""

import json

import bridge
import bulk
import meilisearch_server
import search_servers
from bulk import change, rows
from routes import route


class OnOpenSearch(bulk.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(search_servers.OpenSearch.shared())

    def setUp(self):
        super().setUp()
        self.server.call("PUT", f"/{self.name}", {"mappings": {"properties": {"n": {"type": "integer"}}}})
        self.output = bulk.search_output(self.server.url(), self.name)

    def test_only_bad_documents_are_dead_letters(self):
        deletes = [change("delete", {"id": key}) for key in (1, 99)]
        messages = [*rows(2), {"id": 2, "n": "x"}, '{"id":3}\n{"delete":{"_id":"0"}}', '{\n"id":4}', *deletes]
        self.deliver(messages, self.output, "failed to parse field", "${payload:id}")
        self.assertEqual(self.server.documents(self.name), {"0": {"id": 0}, "4": {"id": 4}})

    def test_the_429_of_an_item_is_retried(self):
        with self.server.blocked(self.name):
            running = self.host("--drain", r=route(self.source(rows(3)), self.output))
            self.assertTrue(running.wait_for("429"))
        self.assertEqual((running.end(), self.dead_letters(running)), (0, []))
        self.assertCountEqual(self.server.documents(self.name), "012")

    def test_lookups(self):
        self.deliver(rows(2), self.output)
        self.server.call("POST", f"/{self.name}/_refresh")
        get = {"path": f"/{self.name}/_mget", "request": '{"_id":"${payload:id}"}', "format": "json_array"}
        get |= {"envelope": '{"docs":{requests}}', "responses": "/docs", "value": "/_source", "found": "/found"}
        search = {"path": f"/{self.name}/_msearch", "request": '{}\n{"query":\n{"term":{"id":${payload:id}}}}\n'}
        search |= {"responses": "/responses", "value": "/hits/hits/0/_source", "error": "/error/reason", "max_messages": 2}
        for query in (get, search):
            self.assertEqual(self.look_up(rows(3), self.server.url(), query), {0: {"id": 0}, 1: {"id": 1}, 2: None})


class OnMeilisearch(bulk.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(meilisearch_server.Meilisearch())

    def test_a_bad_document_fails_alone_and_the_others_can_be_read(self):
        self.deliver([*rows(5), {"id": "a b"}, *rows(9)[5:]], self.server.output(self.name, compression="gzip"), "is invalid")
        self.assertEqual(self.server.documents(self.name), list(map(json.loads, rows(9))))
        self.drain(self.server.input(self.name, fields="id,title"), {"file": {"path": "out", "format": "lines"}}, batch_size=2)
        self.assertEqual(self.lines(), rows(9))

    def test_captured_changes(self):
        messages = [
            change("delete", {"k": 0}),
            {"k": 9},
            change("truncate", {}),
            *({"k": key, "text": "long", "n": 0} for key in (1, 2, 3)),
            change("update", {"k": 1, "n": 1}, unchanged=["text"]),
            change("update", {"k": 4}, old_key={"k": 2}),
            change("delete", {"k": 3}),
        ]
        self.deliver(messages, self.server.output(self.name, key="k", on_truncate="delete"))
        self.assertCountEqual(self.server.documents(self.name), [{"k": 1, "text": "long", "n": 1}, {"k": 4}])

    def test_deletes_use_the_primary_key_of_the_index(self):
        documents = [{"sku": 1, "id": 2}, {"sku": 2, "id": 1}]
        self.deliver(documents, self.server.output(self.name, key="sku"))
        self.deliver([change("delete", documents[0])], self.server.output(self.name, key=None))
        self.assertEqual(self.server.documents(self.name), documents[1:])

    def test_deletes_use_an_inferred_primary_key(self):
        steps = ("delete", 1), ("insert", 1), ("insert", 2), ("delete", 1)
        self.deliver([change(operation, {"uid": key}) for operation, key in steps], self.server.output(self.name, key=None))
        self.assertEqual(self.server.documents(self.name), [{"uid": 2}])

    def test_an_ambiguous_primary_key_names_the_option(self):
        running = self.host(r=route(self.source([{"id": 1, "user_id": 2}]), self.server.output(self.name, key=None)))
        self.assertTrue(running.wait_for("Set the option key"))

    def test_a_wrong_key_is_retried_until_its_file_is_replaced(self):
        output = self.server.output(self.name, api_key=self.secret("an-outdated-key"))
        running = self.host_with_files(route(self.source(rows(1)), output))
        self.assertTrue(running.wait_for("invalid_api_key"))
        self.secret(self.server.key)
        self.until(lambda: self.server.documents(self.name) == [{"id": 0}])


if __name__ == "__main__":
    bridge.main()
