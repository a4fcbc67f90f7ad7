"""Several requests of a search output are in flight, and each document keeps its order."""

import json
import random
import threading
import time

import bridge
import bulk
import web


class Index:
    """A scripted server. `fault(ids)` may wait, and returns the status of the request and that of its first item."""

    def __init__(self, fault):
        self.fault, self.documents, self.open, self.clashes, self.peak = fault, {}, [], [], 0
        self.changed = threading.Condition()

    def __call__(self, request):
        lines = map(json.loads, request.seen.body.splitlines() if "/_bulk" in request.path else [])
        actions = [(kind, str(to["_id"]), None if kind == "delete" else next(lines)) for line in lines for kind, to in line.items()]
        truncates = "_delete_by_query" in request.path
        if not actions and not truncates:
            return bulk.reply(request, {"_shards": {"total": 1, "successful": 1, "failed": 0}})
        ids = {name for _, name, _ in actions}
        with self.changed:
            self.clashes += [(ids, other) for other in self.open if ids & other or not ids or not other]
            self.open.append(ids)
            self.peak = max(self.peak, len(self.open))
            self.changed.notify_all()
        status, first_status = self.fault(ids)
        with self.changed:
            result = {"timed_out": False, "failures": [], "version_conflicts": 0, "total": 0, "deleted": 0}
            if status == 200 and truncates:
                self.documents.clear()
            elif status == 200:
                result = {"items": [self.apply(*action, 200 if at else first_status) for at, action in enumerate(actions)]}
            self.open.remove(ids)
        return bulk.reply(request, result, status)

    def apply(self, kind, name, document, status):
        if status != 200:
            return {kind: {"status": status, "error": {"type": "busy", "reason": "busy"}}}
        self.documents[name] = document
        return {kind: {"status": 200}}

    def wait_for_overlap(self):
        with self.changed:
            self.changed.wait_for(lambda: self.peak > 1, bridge.PATIENCE)


def slowly(_):
    time.sleep(0.01)
    return 200, 200


class Overlap:
    operations = ("store",) * 30 + ("delete",)

    def start_route(self, index, documents, output_options, **options):
        output = self.output(self.stub(index).url, operation="${payload:op}", **output_options)
        return self.host("--drain", r=web.route(self.source(documents), output, batch_size=2, send_window=8, **options))

    def write_all(self, index, documents, output_options, **options):
        running = self.start_route(index, documents, output_options, **options)
        self.assertEqual(running.end(), 0, running.text)
        expected = {}
        for document in documents:
            expected[str(document["id"])] = document if document["op"] == "store" else None
            if document["op"] == "truncate":
                expected.clear()
        self.assertEqual((index.documents, index.clashes), (expected, []))

    def distinct(self):
        return [{"id": number, "op": "store"} for number in range(60)]

    def test_each_document_ends_with_its_last_change_despite_failures(self):
        generator = random.Random(1)
        changes = [{"id": generator.randrange(100, 200), "op": generator.choice(self.operations), "n": n} for n in range(1500)]
        failures = {"40": (200, 429)} | {str(1000 + n): kind for n, kind in enumerate([(503, 0), (200, 503), (429, 0), (200, 429)])}
        for n in range(4):
            changes.insert(550 + 300 * n, {"id": 1000 + n, "op": "store"})

        def fault(ids):
            if "40" in ids:
                index.wait_for_overlap()
            time.sleep(generator.random() / 200)
            return next((failures.pop(name) for name in ids if name in failures), (200, 200))

        index = Index(fault)
        self.write_all(index, self.distinct() + changes, {"concurrency": 4})
        self.assertIn(index.peak, (2, 3, 4))

    def test_one_request_is_in_flight_on_request_and_if_the_route_asks_for_order(self):
        for output, route in (
            ({"concurrency": 1}, {}),
            ({"concurrency": 4}, {"require": ["ordered"]}),
            ({"concurrency": 4}, {"order_by": "${payload:op}"}),
        ):
            index = Index(slowly)
            self.write_all(index, self.distinct(), output, **route)
            self.assertEqual(index.peak, 1)

    def test_a_stop_acknowledges_nothing_behind_an_unanswered_request(self):
        released = threading.Event()
        self.addCleanup(released.set)

        def fault(ids):
            if "40" in ids:
                released.wait(bridge.PATIENCE)
            return 200, 200

        index = Index(fault)
        running = self.start_route(index, self.distinct(), {"concurrency": 4}, shutdown_timeout="1s")
        self.until(lambda: any(int(name) > 40 for name in list(index.documents)))
        running.process.terminate()
        running.end()
        self.assertLessEqual(running.ledgers()["r"]["delivered"], 40)


class Elasticsearch(Overlap, bulk.Case):
    def output(self, url, **options):
        return {"elasticsearch": {"url": url, "index": "i", "key": "id"} | options}


class Mirror(Elasticsearch):
    operations = Overlap.operations * 8 + ("truncate",)

    def output(self, url, **options):
        return super().output(url, mirror=True, **options)


class HttpBulk(Overlap, bulk.Case):
    def output(self, url, **options):
        return bulk.search_output(url, "i", **options)


if __name__ == "__main__":
    bridge.main()
