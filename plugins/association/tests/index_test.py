"""The connection index with refusing outputs, and as a release stored it."""

import contextlib
import json
import pathlib
import sqlite3
import tarfile

import association_test
import bridge
from association_test import TO, TO_FILE, reply, request
from routes import file

GONE = {"answer": "refused", "text": "the queue is gone"}
NO_SERVICE = {"answer": "refused", "text": "no target: nobody listens"}


class Refusals(association_test.Case):
    def test_an_undeliverable_reply_is_counted_frees_its_slot_and_can_be_replayed(self):
        [first] = self.forward([request(1)], max_pending=1)
        self.answer([reply(first)], self.scripted(GONE))
        self.assert_errors("the queue is gone")
        self.assertEqual(self.counts(self.last), {"replies_undeliverable": 1})
        [second] = self.forward([request(2, "b")], max_pending=1)
        self.answer([reply(first)], self.scripted(GONE))
        self.answer([reply(first, "replayed")])
        self.answer([reply(first, "part", "partial_reply"), reply(first), reply(second, "for b")])
        self.assert_errors("repeated reply")
        self.assertEqual(
            self.take("to-a"),
            [
                {"payload": "replayed", "metadata": {"correlation_id": "c1", "mqb.message_type": "reply"}},
                {"payload": "part", "metadata": {"correlation_id": "c1", "mqb.message_type": "partial_reply"}},
            ],
        )
        self.assertEqual(self.payloads("to-b"), ["for b"])

    def test_only_a_request_without_a_service_is_returned(self):
        service = self.scripted(NO_SERVICE, {"answer": "refused", "text": "too large"}, {"answer": "done"})
        self.forward([request(1), request(2), request(3)], service, return_to=TO_FILE)
        self.assert_errors("too large")
        metadata = {"correlation_id": "c1", "mqb.message_type": "returned", "mqb.return_reason": NO_SERVICE["text"]}
        self.assertEqual(self.take("to-a"), [{"payload": "q1", "metadata": metadata}])
        self.assertIn("pending requests: 1", self.control("dump"))

    def test_a_message_that_cannot_be_returned_names_both_causes(self):
        self.forward([request(1), request(2)], max_pending=1, return_to=self.scripted(GONE))
        self.assert_errors("index is full.*return_to has rejected it too: .*the queue is gone")
        self.assertEqual(self.counts(self.last), {"replies_undeliverable": 1})


class ReleasedIndex(association_test.Case):
    """The archive has an index in the format of ee04f1f, and the requests that its service received. Never rewrite it."""

    def test_every_kind_of_entry_opens(self):
        with tarfile.open(pathlib.Path(__file__).with_name("index-ee04f1f.tar.gz")) as archive:
            archive.extractall(self.folder)
        with contextlib.closing(sqlite3.connect(self.folder / "index.db")) as index, index:
            century_ms = 100 * 365 * 86400 * 1000  # no option keeps an entry that long
            index.execute("UPDATE mqb_entries SET expires = expires + ? WHERE expires != 0", [century_ms])
        pending, partly_answered, completed, cancelled, from_ibm_mq = json.loads((self.folder / "forwarded.json").read_text())

        self.forward([request(6), request(7)], file(TO), dynamic_name="prices")
        self.assertEqual(self.lines("x"), ["q6", "q7"])
        self.answer([reply(partly_answered, "part", "partial_reply"), *map(reply, (pending, partly_answered, completed, cancelled))])
        self.assert_errors("repeated reply .*partial", "repeated reply .*last reply", "late reply .*cancelled")
        self.answer([reply(from_ibm_mq)], file("${metadata:mqb.src.association_queue_manager}-" + TO, format="envelope_text"))
        for name, correlation_id in (("to-a", "c1"), ("to-b", "c2"), ("QM2-b", "ID:05")):
            self.assertEqual([row["metadata"]["correlation_id"] for row in self.take(name)], [correlation_id])
        self.assertIn("pending requests: 2", self.control("dump"))


if __name__ == "__main__":
    bridge.main()
