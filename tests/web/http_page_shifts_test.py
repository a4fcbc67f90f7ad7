"""Offsets and page numbers on a listing that changes while it is read."""

import random

import bridge
import listings
from listings import page, poll, query, rows

STYLES = {
    "offset": ("/offset?offset={cursor}", {}),
    "page": ("/page?page={cursor}", {"page": True, "has_more": "/next"}),
    "offset link": ("/offset", {"next_url": "/next"}),
    "page link": ("/page", {"next_url": "/next"}),
    "page token": ("/page?page={cursor}", {"response": "/number"}),
}


class Shifts(listings.Case):
    def setUp(self):
        super().setUp()
        self.size = 4
        self.change = lambda: None
        self.api = self.stub(self.respond)

    def respond(self, handler):
        self.change()
        parameters = query(handler.seen)
        number = int(parameters.get("page", 1))
        offset = int(parameters.get("offset", (number - 1) * self.size))
        end = offset + self.size
        if number > 1 and offset >= len(self.rows):
            return handler.reply(404)
        body = {"items": self.rows[offset:end], "next": None, "number": None}
        if end < len(self.rows):
            body |= {"next": f"?page={number + 1}" if handler.seen.target.startswith("/page") else f"?offset={end}", "number": number + 1}
        return handler.reply(*page(body))

    def begin(self, style, count, **options):
        self.rows = rows(count)
        self.api.requests.clear()
        target, cursor = STYLES[style]
        name = f"{style} {count} {self.size}"
        return poll(self.api.url + target, {"items": "/items", "cursor": cursor | options, "cursor_id": name, "on_end": "follow"})

    def test_a_removal_between_pages_skips_and_repeats_nothing(self):
        def remove_first():
            if len(self.api.requests) == 2:
                del self.rows[0]

        self.change = remove_first
        for style in STYLES:
            for self.size in (1, 4):
                with self.subTest(style, size=self.size):
                    self.assertEqual(self.read(self.begin(style, 14)), rows(14))

    def test_removals_between_runs_skip_nothing(self):
        for style in STYLES:
            with self.subTest(style):
                source = self.begin(style, 61)
                self.assertEqual(self.read(source), rows(61))
                self.rows = rows(57)[20:] + rows(64)[61:]
                self.assertEqual(self.read(source), rows(64)[61:])
                self.rows = rows(150)[64:]
                self.assertEqual(self.read(source), self.rows)
                self.assertIn("from its first page", self.log)

    def test_every_lasting_item_is_read_during_random_changes(self):
        def change():
            index = chance.randrange(len(self.rows))
            if chance.random() < 0.4:
                del self.rows[index : index + chance.randint(1, 3)]
            elif chance.random() < 0.2:
                self.rows[index]["version"] = len(self.api.requests)

        self.change, self.size = change, 10
        for style in STYLES:
            with self.subTest(style):
                chance = random.Random(style)
                delivered = {row["id"] for row in self.read(self.begin(style, 200))}
                self.assertEqual({row["id"] for row in self.rows} - delivered, set())

    def test_items_that_differ_in_every_response_need_a_key(self):
        def sign():
            self.rows = [{"sku": number, "signature": len(self.api.requests)} for number in range(len(self.rows))]

        self.change = sign
        for style in ("offset", "page"):
            self.read(self.begin(style, 9), 1)
            self.assertIn("set cursor.key", self.log)
            self.assertEqual([row["sku"] for row in self.read(self.begin(style, 10, key="/sku"))], list(range(10)))

    def test_a_stable_listing_gets_one_request_for_each_page(self):
        self.assertEqual(self.read(self.begin("page", 10, stable=True)), rows(10))
        self.assertEqual(len(self.api.requests), 3)

    def test_an_item_need_not_be_parsed_to_be_recognized(self):
        source = self.begin("offset", 5)
        self.rows[3]["value"] = float("inf")
        self.assertEqual(self.read(source), self.rows)

    def test_whole_pages_cannot_be_checked(self):
        self.rows = rows(5)
        self.assertIn("not at least once", self.drain(poll(self.api.url + "/page", {"cursor": {"next_url": "/next"}}), None).text)


if __name__ == "__main__":
    bridge.main()
