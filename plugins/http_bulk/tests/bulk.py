"""Messages and responses for the tests of http_bulk and its presets."""

import json

import web

TOMBSTONE = {"mqb.kafka.tombstone": "true"}


def change(operation, row, **metadata):
    """A message of postgres_cdc."""
    return row, {"postgres.operation": operation} | {f"postgres.{name}": json.dumps(value) for name, value in metadata.items()}


def rows(count):
    return [json.dumps({"id": number}, separators=",:") for number in range(count)]


def reply(request, value, status=200):
    request.reply(status, value if isinstance(value, bytes) else json.dumps(value).encode())


def search_output(url, index, **options):
    """As a route of mq-bridge describes the bulk API of OpenSearch."""
    path = f"/{index}/_bulk"
    upsert = {"path": path, "action": '{"index":{"_id":"${payload:id}"}}', "result": items("/index/error/reason")}
    delete = {"path": path, "line": '{"delete":{"_id":{id}}}', "result": items("/delete/error/reason")}
    return {"http_bulk": {"url": url, "upsert": upsert, "delete": delete} | options}


def items(error, **options):
    return {"items": {"path": "/items", "error": error} | options}


def calls(stub):
    return [(request.method, request.target, request.body.decode()) for request in stub.requests]


class Case(web.Case):
    def answering(self, *responses):
        """A stub that sends these bodies in turn, and then repeats the last."""
        stub = self.stub(lambda request: reply(request, responses[min(len(stub.requests), len(responses)) - 1]))
        return stub

    def source(self, messages):
        """Each message is a text, a document, or a pair of one of these and metadata."""
        lines = []
        for number, message in enumerate(messages, 1):
            payload, metadata = message if isinstance(message, tuple) else (message, {})
            text = payload if isinstance(payload, str) else json.dumps(payload, separators=",:")
            lines.append(json.dumps({"message_id": number, "payload": text, "metadata": metadata}) + "\n")
        return web.file(self.write("messages", "".join(lines)), format="envelope_text")

    def deliver(self, messages, output, *reasons):
        """Each reason is a part of one dead letter's error, and there are no others."""
        running = self.host("--drain", r=web.route(self.source(messages), output))
        self.assertNotEqual(running.end(), 2, running.text)
        letters = [json.dumps(letter) for letter in self.dead_letters(running)]
        self.assertEqual(len(letters), len(reasons), running.text)
        for reason in reasons:
            self.assertEqual(sum(reason in letter for letter in letters), reasons.count(reason), (reason, letters))
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["received"], ledger.get("returned", 0)), (len(messages), 0), running.text)
        return running

    def look_up(self, messages, url, query, *reasons):
        self.write("out", "")
        lookup = {"lookup": {"from": {"http_bulk": {"url": url, "query": query}}, "into": "result"}}
        self.deliver(messages, web.with_steps(web.file("out"), lookup), *reasons)
        return {row["id"]: row["result"] for row in self.messages()}
