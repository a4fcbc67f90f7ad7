"""`cache_ttl` shares a response between exactly those messages that make the same request."""

import json

import bridge
import web
from routes import file


def message(metadata=None, **fields):
    return json.dumps(fields), metadata or {}


class LookupCache(web.Case):
    def look_up(self, messages, path="/${payload:c}", steps=(), entry=None, status=lambda _: 200, **options):
        """Returns the number of the request that has answered each message."""
        stub = self.stub(lambda call: call.reply(status(len(stub.requests)), str(len(stub.requests)).encode()))
        source = {"http": {"url": stub.url + path} | options, "steps": list(steps)}
        step = {"lookup": {"from": source, "into": "request", "cache_ttl": "1h"} | (entry or {})}
        lines = [{"message_id": n + 1, "payload": payload, "metadata": metadata} for n, (payload, metadata) in enumerate(messages)]
        self.write("in", "".join(json.dumps(line) + "\n" for line in lines))
        self.write("out", "")
        self.running = self.drain(file("in", format="envelope_text"), file("out"), steps=[step], batch_size=1, require=["ordered"])
        self.requests = stub.requests
        return [json.loads(line)["request"] for line in self.lines()]

    def test_a_get_is_made_once_for_each_url(self):
        orders = [message({"traceparent": f"t{n}"}, id=n, c=customer) for n, customer in enumerate("abab")]
        self.assertEqual(self.look_up(orders, steps=[{"retry": {}}], headers={"x-request-id": "${gen:uuid}"}), [1, 2, 1, 2])
        self.assertEqual([(one.method, one.target) for one in self.requests], [("GET", "/a"), ("GET", "/b")])

    def test_metadata_counts_where_it_is_sent(self):
        orders = [message({"tenant": tenant}, id=n, c=1) for n, tenant in enumerate("aba")]
        self.assertEqual(self.look_up(orders), [1, 2, 1])
        self.assertEqual(self.look_up(orders, metadata_headers=False), [1, 1, 1])
        self.assertEqual(self.look_up(orders, metadata_headers=False, headers={"x-tenant": "${metadata:tenant}"}), [1, 2, 1])

    def test_the_key_of_a_record_is_sent_only_if_it_counts(self):
        records = [message({"key": key, "timestamp": str(n)}, id=n, c=1) for n, key in enumerate("aba")]
        for options, answers, headers in (
            ({}, [1, 1, 1], [None]),
            ({"path": "/${metadata:key}"}, [1, 2, 1], ["a", "b"]),
            ({"path": "/${expr:upper(meta.key)}"}, [1, 2, 1], ["a", "b"]),
            ({"entry": {"metadata": {"key": "${metadata:key}"}}}, [1, 2, 1], ["a", "b"]),
            ({"method": "POST"}, [1, 2, 3], ["a", "b", "a"]),
        ):
            with self.subTest(options):
                self.assertEqual(self.look_up(records, **options), answers)
                self.assertEqual([one.headers.get("key") for one in self.requests], headers)

    def test_an_element_counts_without_the_rest_of_the_payload(self):
        orders = [message(id=n, items=[{"sku": sku}]) for n, sku in enumerate("aba")]
        self.assertEqual(self.look_up(orders, "/${payload:items[0].sku}"), [1, 2, 1])

    def test_the_payload_counts_where_it_is_sent(self):
        self.assertEqual(self.look_up([message(id=n, c=1) for n in (1, 2, 1)], method="POST"), [1, 2, 1])

    def test_expressions_count_by_their_results(self):
        self.assertEqual(self.look_up([message(c=name) for name in "aAb"], "/${expr:lower(c)}"), [1, 1, 2])

    def test_the_message_id_counts_in_a_template(self):
        self.assertEqual(self.look_up([message(c=1)] * 2, "/${message:id}", entry={"payload": "{}"}), [1, 2])

    def test_a_step_that_changes_the_request_makes_the_whole_message_count(self):
        orders = [message(c=1, other=other) for other in "aba"]
        self.assertEqual(self.look_up(orders, steps=[{"transform": "{c: other}"}]), [1, 2, 1])

    def test_an_error_response_is_not_cached(self):
        answers = self.look_up([message(c=1)] * 3, status=lambda number: 403 if number == 1 else 200, pass_through_status=True)
        self.assertEqual(answers, [1, 2, 2])

    def test_callers_with_other_credentials_share_no_response(self):
        stub = self.stub(lambda call: call.reply(200, call.headers["token"].encode()))
        step = {"lookup": {"from": {"http": {"url": stub.url + "/me", "forward_credentials": True}}, "into": "$", "cache_ttl": "1h"}}
        self.listen(web.with_steps({"response": {}}, step))
        answers = [json.loads(self.post(b"{}", {"token": user}).body) for user in "aba"]
        self.assertEqual((answers, len(stub.requests)), (["a", "b", "a"], 2))


if __name__ == "__main__":
    bridge.main()
