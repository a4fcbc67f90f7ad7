"""The http input on paged listings."""

import json
import time

import bridge
import listings
from listings import link, page, poll, query, rows
from routes import file, route

BY_LINK = {"items": "", "cursor": {"link": True}}
STYLES = {
    "link": ("", {"link": True}),
    "next_url": ("", {"next_url": "/next"}),
    "response": ("?after={cursor}", {"response": "/meta/a~1b"}),
    "header": ("?after={cursor}", {"header": "X-Next"}),
    "item": ("?after={cursor}", {"item": "/id"}),
    "page": ("?page={cursor}", {"page": True, "has_more": "/next"}),
    "offset": ("?after={cursor}", {}),
}


class Styles(listings.Case):
    def setUp(self):
        super().setUp()
        self.rows = rows(5)
        self.refused_offset = None
        self.api = self.stub(self.respond)

    def respond(self, handler):
        parameters = query(handler.seen)
        offset = int(parameters.get("after", 2 * int(parameters.get("page", 1)) - 2))
        if self.refused_offset in (offset, offset + 1):
            return handler.reply(403)
        token = offset + 2 if offset + 2 < len(self.rows) else None
        target = token and f"?after={token}"
        headers = [link(target), ("x-next", token)] if token else []
        return handler.reply(*page({"items": self.rows[offset : offset + 2], "next": target, "meta": {"a/b": token}}, *headers))

    def source(self, style, **options):
        parameters, cursor = STYLES[style]
        return poll(f"{self.api.url}/products{parameters}", {"items": "/items", "cursor": cursor, "group": style} | options)

    def test_every_style_resumes_after_a_failure_and_follows_the_end(self):
        for style in STYLES:
            with self.subTest(style):
                source = self.source(style, on_end="follow")
                self.rows, self.refused_offset = rows(5), 4
                self.assertEqual(self.read(source, 1), rows(4))
                self.refused_offset = None
                self.assertEqual(self.read(source), rows(5)[4:])
                self.rows = rows(8)
                self.assertEqual(self.read(source), rows(8)[5:])

    def test_whole_pages_can_be_split_and_each_poll_reads_them_all(self):
        source = poll(self.api.url, {"cursor": {"next_url": "/next"}}) | {"steps": [{"split": {"path": "items"}}]}
        target = self.stub()
        self.host(r=route(source, {"http": {"url": target.url, "concurrency": 1}}))
        self.until(lambda: len(target.requests) >= 10)
        self.assertEqual([json.loads(body) for body in target.bodies()[:10]], rows(5) * 2)

    def test_a_kill_inside_a_page_resumes_at_the_first_unsettled_item(self):
        target = self.stub(lambda handler: handler.hang() if handler.seen.body == b'{"id":4}' else handler.reply())
        running = self.host_with_files(route(self.source("link"), {"http": {"url": target.url}}, batch_size=1))
        self.until(lambda: any('after=2\\\\\\",\\\\\\"read' in path.read_text() for path in self.folder.rglob("positions.json")))
        running.process.kill()
        running.end()
        self.assertEqual(self.read(self.source("link")), rows(5)[3:])

    def test_a_followed_page_that_has_changed_is_delivered_whole(self):
        self.read(self.source("link", on_end="follow"))
        self.rows[4:] = [{"id": 6}, {"id": 7}]
        self.assertEqual(self.read(self.source("link", on_end="follow")), rows(7)[5:])

    def test_the_position_can_be_in_a_store_and_belongs_to_one_listing(self):
        store = {"group": "c", "checkpoint_store": f"sqlite://{self.folder}/positions.db"}
        self.assertEqual(self.read(self.source("item", **store)), rows(5))
        self.assertIn('{"at":5}', self.checkpoint("show"))
        self.assertEqual(self.read(self.source("offset", **store), 1), [])
        self.assertIn("belongs to another source", self.log)
        self.assertIn("expected an integer", self.checkpoint("set", "--to", '{"at":"x"}', code=2))
        self.checkpoint("set", "--to", '{"at":3}')
        self.assertEqual(self.read(self.source("offset", **store)), rows(5)[3:])

    def test_the_name_of_a_position_in_a_store_does_not_depend_on_the_route_file(self):
        def name(**options):
            source = poll(self.api.url, BY_LINK | {"checkpoint_store": f"sqlite://{self.folder}/positions.db"} | options)
            path = self.write("orders.json", json.dumps({"input": source, "output": file("out")}))
            return json.loads(self.bridge("check", "--json", path).stdout)["routes"][0]["name"]

        self.assertEqual((name(), name(group="c")), ("route", "orders"))


class Requests(listings.Case):
    def test_a_cursor_cannot_change_the_url_or_the_body(self):
        token = 'a&b=/"{limit}\n+'
        stub = self.script(page({"i": [10**30, 'a \\" b'], "c": token}), page({"i": [], "c": 2**70}), page({}))
        cursor = {"response": "/c", "end_when_missing": True}
        body = '{"c": {cursor}, "q": "\\"{cursor}", "n": {limit}}'
        pages = {"items": "/i", "empty_when_missing": True, "cursor": cursor, "body": body, "page_size": 7}
        self.assertEqual(self.read(poll(stub.url + "/?c={cursor}&x=1", pages)), [10**30, 'a \\" b'])
        self.assertEqual([query(seen) for seen in stub.requests], [{"x": "1"}, {"c": token, "x": "1"}, {"c": str(2**70), "x": "1"}])
        self.assertEqual([json.loads(text) for text in stub.bodies()], [{"c": c, "q": f'"{c or ""}', "n": 7} for c in (None, token, 2**70)])
        self.assertEqual({(seen.method, seen.headers["content-type"]) for seen in stub.requests}, {("POST", "application/json")})

    def test_since_moves_after_the_last_page_and_repeats_no_item(self):
        old, new, tied = ({"id": n, "t": f"2026-01-01T00:00:05{end}"} for n, end in enumerate(("Z", ".5Z", ".5Z")))
        stub = self.script(page([new], link("/2")), (403,), page([old]), page([tied, new]))
        source = poll(stub.url + "/?s={since}", BY_LINK | {"since": {"item": "/t", "start": "2020"}})
        self.assertEqual([self.read(source, code) for code in (1, 0, 0, 0)], [[new], [old], [tied], []])
        self.assertEqual([query(seen).get("s") for seen in stub.requests], ["2020", None, None, new["t"], new["t"]])

    def test_a_sync_token_is_sent_with_the_next_poll(self):
        stub = self.script(page({"i": [1], "sync": "a"}), page({"i": [], "sync": "b"}))
        self.host(r=route(poll(stub.url + "/?s={since}", {"items": "/i", "since": {"response": "/sync"}}), None))
        self.until(lambda: len(stub.requests) >= 3)
        self.assertEqual(self.targets(stub)[:3], ["/", "/?s=a", "/?s=b"])

    def test_a_listing_that_can_hide_items_is_reported(self):
        for text, parameter, options in (
            ("is not sorted", "{since}", {"since": {"item": ""}}),
            ("have the same value", "{cursor}", {"cursor": {"item": ""}}),
        ):
            stub = self.script(page([1, 3], link("/2")), page([2, 2]), page([]))
            self.assertIn(text, self.drain(poll(f"{stub.url}/?a={parameter}", BY_LINK | options), None).text)

    def test_link_headers_are_read_by_their_syntax(self):
        first = ("link", '</no>; title="a, </no>; rel=next"; rel=prev, <../b/c?f=1,2&p[n]=a b#x>; REL="last Next"')
        stub = self.script(page([1], ("link", "</no>; rel=next-archive"), first), page([2], ("link", "<d>;rel=next")), page([3]))
        self.assertEqual(self.read(poll(stub.url + "/a/a", BY_LINK)), [1, 2, 3])
        self.assertEqual(self.targets(stub), ["/a/a", "/b/c?f=1,2&p[n]=a%20b", "/b/d"])

    def test_credentials_follow_no_link_to_another_origin(self):
        other = self.script(page([2], link("/more")), page([3]))
        stub = self.script(page([1], link(other.url + "/?api_key=s3cret&p=2")))
        source = poll(stub.url + "/?api_key=s3cret", BY_LINK, token="s3cret", headers={"X-Own": "s3cret"})
        self.assertEqual(self.read(source), [1, 2, 3])
        self.assertEqual(str(stub.requests[0].headers).count("s3cret"), 2)
        self.assertEqual(self.targets(other), ["/?p=2", "/more"])
        self.assertNotIn("s3cret", "".join(str(seen.headers) for seen in other.requests))
        self.assertIn("would get the request's body", self.drain(poll(stub.url, BY_LINK | {"body": "{}"}), None, 1).text)
        self.assertEqual(len(other.requests), 2)

    def test_a_saved_link_has_no_key_and_gets_the_current_one(self):
        stub = self.script(page([1], link("?api_key=old-key&p=2")), (403,), page([2]))
        self.read(poll(stub.url + "/?api_key=old-key", BY_LINK), 1)
        self.assertNotIn("old-key", next(self.folder.rglob("positions.json")).read_text())
        self.assertEqual(self.read(poll(stub.url + "/?api_key=new-key", BY_LINK)), [2])
        self.assertEqual(self.targets(stub)[1:], ["/?p=2&api_key=old-key", "/?p=2&api_key=new-key"])


class Failures(listings.Case):
    def test_a_loop_ends_the_poll_with_an_error(self):
        for text, targets in (
            ("links to itself", ["/"]),
            ("links to itself", ["/2", "#x"]),
            ("links to an earlier page", ["/2", "/3", "/"]),
        ):
            stub = self.script(*(page([number], link(target)) for number, target in enumerate(targets)))
            self.assertEqual(self.read(poll(stub.url, BY_LINK | {"group": targets[-1] + text}), 1), list(range(len(targets))))
            self.assertIn(text, self.log)
            self.assertEqual(len(stub.requests), len(targets))

    def test_a_running_route_outlasts_a_loop_without_duplicates(self):
        stub = self.script(page([1], link("/2")), *[page([2], link("/2"))] * 2, page([2], link("/3")), page([3]))
        running = self.host(r=route(poll(stub.url, BY_LINK | {"on_end": "stop"}), file("out")))
        self.until(lambda: "3" in self.lines())
        self.stop(running)
        self.assertEqual(self.messages(), [1, 2, 3])
        self.assertIn("links to itself", running.text)

    def test_an_unusable_page_is_never_taken_for_the_last(self):
        for text, cursor, body in (
            ("no array at", {}, b'{"errors": []}'),
            ("set empty_when_missing", {}, b'{"i": null, "errors": ["failed"]}'),
            ("not valid Unicode", {"response": "/n"}, b'{"i": [1], "n": "\xe9"}'),
            ("not valid Unicode", {"item": "/id"}, b'{"i": [{"id": "\xe9"}]}'),
            ("not complete JSON", {}, b'{"i": [1], "n": "a'),
            ("the same page for two values", {"page": True}, b'{"i": [1]}'),
            ("set cursor.end_when_missing", {"response": "/n"}, b'{"i": [1]}'),
            ("names no next page", {"response": "/n", "has_more": "/m"}, b'{"i": [1], "m": true}'),
            ("announces more items", {"item": "/id", "has_more": "/m"}, b'{"i": [], "m": true}'),
            ("an item has no value", {"item": "/id"}, b'{"i": [{}]}'),
            ("ends with the item", {"item": "/id"}, b'{"i": [{"id": 1}]}'),
        ):
            source = poll(self.script((200, body)).url + "/?c={cursor}", {"items": "/i", "cursor": cursor})
            self.assertIn(text, self.drain(source, None, 1).text)

    def test_invalid_text_affects_only_its_item(self):
        texts = ["\ud83d", "\ude00\U0001f600", "\\ud83d"]
        items = [{"id": number, "t": text} for number, text in enumerate(texts)]
        body = json.dumps(items).encode()[:-1] + b',{"id":3,"t":"\xe9"}]'
        stub = self.script((200, body), page([]))
        running = self.host(r=route(poll(stub.url + "/{cursor}", {"items": "", "cursor": {"item": "/id"}}), file("out")))
        self.until(lambda: self.messages() == items and "/3" in self.targets(stub))
        self.stop(running)
        self.assertRegex(running.text, "dead-lettered.*not valid UTF-8")

    def test_an_error_page_does_not_advance_since(self):
        stub = self.script(page({"i": [9], "n": "?p=2"}), page({"i": None, "errors": ["timeout"]}), page({"i": [8], "n": False}))
        source = poll(stub.url + "/?s={since}", {"items": "/i", "cursor": {"next_url": "/n"}, "since": {"item": ""}})
        self.assertEqual([self.read(source, 1), self.read(source)], [[9], [8]])
        self.assertEqual(self.targets(stub), ["/", "/?p=2", "/?p=2"])

    def test_times_that_cannot_be_compared_are_reported(self):
        for times, is_reported in (
            (["12/31/2025"], True),
            (["2026-01-01T00:00:00Z", "2026-01-01T01:00:00+02:00"], True),
            (["2026-01-01T00:00:00+02:00", "2026-01-02T00:00:00.5+02:00"], False),
        ):
            source = poll(self.script(page(times)).url + "/?s={since}", {"items": "", "since": {"item": ""}})
            self.assertEqual("in one zone" in self.drain(source, None).text, is_reported)

    def test_an_expired_link_starts_the_listing_again_once(self):
        stub = self.script(page([1], link("/old")), (410,), (410,), page([1], link("/new")), page([2]))
        self.assertEqual(self.read(poll(stub.url, BY_LINK), 1), [1])
        self.assertEqual(self.read(poll(stub.url, BY_LINK)), [1, 2])
        self.assertIn("from its first page", self.log)

    def test_rate_limits_delay_the_same_page(self):
        exhausted = (403, b"", ("x-ratelimit-remaining", "0"), ("x-ratelimit-reset", int(time.time())))
        stub = self.script(exhausted, page([1], link("/2")), (429, b"", ("retry-after", "1.5")), page([2]))
        self.assertEqual(self.read(poll(stub.url, BY_LINK | {"page_interval": "200ms"})), [1, 2])
        self.assertEqual(self.targets(stub), ["/", "/", "/2", "/2"])
        for index, delay in enumerate((1, 0.2, 1.5)):
            self.assertGreaterEqual(stub.requests[index + 1].at - stub.requests[index].at, delay)

    def test_check_names_the_option(self):
        cases = (
            ("/", {"items": ""}, "every request would read the first page"),
            ("/{cursor}", {"items": "data"}, "pages.items: expected a JSON pointer"),
            ("/{cursor}", {"cursor": {"item": "/id"}}, "pages.items: is required"),
            ("/{cursor}", BY_LINK, "remove {cursor}"),
            ("/{since}", BY_LINK, "pages.since: set both"),
            ("{cursor}/", {"items": ""}, "only be in the path or the query"),
        )
        self.assert_check_refuses("http", [("input", poll("http://localhost" + end, pages)["http"], text) for end, pages, text in cases])
        self.assert_check_refuses("http", [("input", {"url": "localhost:1", "pages": BY_LINK}, "needs mode: poll")])


if __name__ == "__main__":
    bridge.main()
