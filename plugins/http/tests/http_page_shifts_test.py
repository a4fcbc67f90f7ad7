"""Offsets and page numbers on a listing that changes while it is read."""

import random
import re

import bridge
import listings
from listings import link, page, poll, query, rows
from routes import file, route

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
        return poll(self.api.url + target, {"items": "/items", "cursor": cursor | options, "group": name, "on_end": "follow"})

    def test_a_removal_between_pages_skips_and_repeats_nothing(self):
        def remove_first():
            if len(self.api.requests) == 2:
                del self.rows[0]

        self.change = remove_first
        for style in STYLES:
            for self.size in (1, 4):
                with self.subTest(style, size=self.size):
                    self.assertEqual(self.read(self.begin(style, 14)), rows(14))
                    self.assertNotRegex(self.log, "been missed|not at least once")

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

    def test_a_removal_between_whole_pages_skips_nothing(self):
        def remove_first():
            if len(self.api.requests) == moment:
                del self.rows[0]

        self.change = remove_first
        for style in ("page", "offset link", "page link", "page token"):
            for moment in (0, 2, 4):
                with self.subTest(style, moment=moment):
                    source = self.begin(style, 14 + moment)
                    del source["http"]["pages"]["items"]
                    self.assertEqual(self.host_with_files(route(source, file("whole")), "--drain").end(), 0)
                    ids = [int(number) for number in re.findall(r'"id": ?(\d+)', "".join(self.lines("whole")))]
                    self.write("whole", "")
                    self.assertEqual(sorted(set(ids)) if moment else ids, list(range(1, 15 + moment)))

    def test_whole_pages_without_a_single_array_are_reported(self):
        for body in (b"a,b", b'{"a": [1], "b": [2]}'):
            api = self.script((200, body, link("?page=2")), (200, b"end"))
            self.assertIn("items: without this option", self.drain(poll(api.url, {"cursor": {"link": True}}), None).text)

    def test_an_insertion_before_the_position_is_read_or_reported(self):
        for style in STYLES:
            for count in (1, 6, 50):
                with self.subTest(style, count=count):
                    source = self.begin(style, 13 + count)
                    self.read(source)
                    self.assertNotIn("been missed", self.log)
                    added = [{"id": -number} for number in range(count)]
                    self.rows = added + self.rows
                    if self.read(source)[:count] != added:
                        self.assertIn("been missed", self.log)

    def test_an_item_that_moves_before_the_position_is_reported_unless_polls_restart(self):
        def move_last():
            if len(self.api.requests) == 2:
                self.rows.insert(0, self.rows.pop())

        self.change = move_last
        for style in STYLES:
            for count, action in ((14, "follow"), (15, "restart")):
                with self.subTest(style, action=action):
                    source = self.begin(style, count)
                    source["http"]["pages"]["on_end"] = action
                    self.read(source)
                    self.assertEqual("been missed" in self.log, action == "follow", self.log)

    def test_equal_items_are_reported(self):
        source = self.begin("offset", 0)
        self.rows = [{"color": color} for color in "abbcd"]
        self.assertEqual(self.read(source), self.rows)
        self.assertIn("two items have the same key", self.log)

    def test_an_unrecognized_count_is_reported(self):
        for second, third, stable, is_reported in (
            ("?from=8&n=2", "?from=10&n=2", False, True),
            ("/p/11", "/p/12", False, True),
            ("?after=2", "?after=4", True, False),
            ("?after=2", "?after=71", False, False),
            ("?token=1a", "?token=2b", False, False),
        ):
            with self.subTest(third):
                api = self.script(page([1, 2], link(second)), page([3, 4], link(third)), page([5]))
                log = self.drain(poll(api.url, {"items": "", "cursor": {"link": True, "stable": stable}}), None).text
                self.assertEqual("seems to count" in log, is_reported, log)

    def test_check_and_the_start_log_state_the_limit(self):
        url = self.script(page({"results": [], "result": {"points": [], "next_page_offset": None}})).url
        for source, text in (
            (poll(url + "/{cursor}", {"items": "/results"}), "before the read position"),
            ({"http_bulk": {"url": url, "read": {"path": "/{cursor}", "items": "/results"}}}, "before the read position"),
            ({"qdrant": {"url": url, "collection": "c"}}, "before the read position"),
            ({"meilisearch": {"url": url, "index": "i"}}, "the place of a deleted one"),
        ):
            with self.subTest(source):
                self.assertRegex(self.check(source, None).stdout, "limit: .*" + text)
                self.assertRegex(self.drain(source, None).text, "limit: .*" + text)
        self.assertNotIn("read position", self.check(poll(url), {"qdrant": {"url": url, "collection": "c", "key": "id"}}).stdout)


if __name__ == "__main__":
    bridge.main()
