"""The live page's diagram of a route, its samples, and the search for a message."""

import json
import re
import urllib.parse

import bridge
import live_page
import operations
from live_page import MARKUP
from operations import copying
from routes import file, route
from selenium.webdriver.common.keys import Keys


class Diagram(live_page.Case):
    def serve_orders(self, **options):
        """Ten steps and a switch. Of four orders, one is filtered, one fails, and one takes each branch."""
        steps = [{"filter": "id != null"}] * 7
        steps += [{"name": "paid", "filter": "paid"}, {"name": "total", "transform": "set($root, 'total', price * 2)"}]
        steps += [{"when": "price > 5", "metadata": {"set": {"size": "large"}}}]
        output = {"switch": {"metadata_key": "size", "cases": {"large": file("large")}, "default": file("out")}}
        orders = [("unpaid", False, 1), (MARKUP, True, "x"), ("small", True, 1), ("large", True, 9)]
        self.append(json.dumps({"id": key, "paid": paid, "price": price}) for key, paid, price in orders)
        self.serve({"r": route(copying()["input"], output, steps=steps, **options)})
        self.wait_for_route(received=len(self.lines("in")), in_flight=0)


    def test_the_diagram_wraps_and_has_counts_and_the_guarantee(self):
        self.serve_orders()
        self.open()
        expected = {
            "steps[7]": ["3 passed", "1 dropped"],
            "steps[8]": ["2 passed", "1 failed"],
            "steps[9]": ["2 passed", "1 skipped"],
            "output.switch.cases.large": ["1 passed"],
            "dead_letters": ["1 stored"],
        }
        for path, counts in expected.items():
            self.wait_for_text(f"[data-path='{path}'] .counts span", *counts)
        self.assertEqual(self.texts(".failing strong"), ["total"])
        self.assertRegex(self.texts("#guarantee")[0], "^at.least.once")
        overflowing = "return [...document.querySelectorAll('.box')].filter((box) => box.getBoundingClientRect().right > innerWidth)"
        self.assertEqual(self.browser.execute_script(overflowing), [])
        self.use_phone()
        self.assertEqual(self.browser.execute_script(overflowing), [])


    def test_the_page_opens_with_history_and_calls_a_route_idle(self):
        self.append(["x"])
        self.serve({"r": copying(), "quiet": route({"memory": {"topic": "t"}}, {"null": {}})})
        self.wait_for_route(delivered=1)
        self.until(lambda: any(sample["p50"] for sample in json.loads(self.get("/api/history?route=r").text)["samples"]))
        self.open()
        self.until(lambda: self.texts("#plots figure:last-child path[d^=M]"))  # only the host has seen that latency
        self.press("/", "quiet", Keys.ENTER)
        self.wait_for_text("#limit", "Idle: the route is waiting for messages.")
        self.assertEqual((self.texts("[aria-selected=true] .state"), self.texts(".limit")), (["idle"], []))


    def test_samples_need_the_token_and_stay_text(self):
        self.serve_orders()
        self.open()
        self.click("[data-path='steps[8]']")
        self.wait_for_notice("^Enter the token to see samples.$")
        self.unlock()
        self.wait_for_text("#notice", "")
        self.press(Keys.TAB * 11, Keys.ENTER)
        self.wait_for_text("#samples[open] h2", "Samples at total")
        order = json.dumps({"id": MARKUP, "paid": True, "price": 2**60}, separators=(",", ":"))
        self.until(lambda: self.append([order]) and self.texts("#sample-list li"))
        self.assertEqual(self.texts("#sample-list li:first-child .pane > pre"), [order, f'{order[:-1]},"total":{2**61}}}'])
        self.assertEqual(self.texts("#sample-list li:first-child mark"), [f',"total":{2**61}'])
        self.assertEqual(self.texts("body img, body script"), [])
        self.press(Keys.TAB, Keys.TAB, Keys.SPACE)
        self.until(lambda: self.append([order, '{"id":1,"paid":true}']) and self.texts("#sample-list li"))
        self.assertEqual(set(self.texts("#sample-list .state")), {"failed"})
        self.press(Keys.ESCAPE)
        self.wait_for_text("#sample-list li")
        self.assertEqual(self.browser.switch_to.active_element.get_attribute("data-path"), "steps[8]")


    def test_a_step_leads_to_its_dead_letters(self):
        self.append(["no JSON"])
        self.serve_orders()
        self.open_unlocked()
        self.until(lambda: sorted(self.texts("#letters td:nth-child(3)")) == ["steps[0]", "total"])
        self.click("[data-path='steps[8]']")
        self.until(self.browser.find_element("id", "step-letters").is_displayed)
        self.activate("Dead letters of this step")
        self.wait_for_text("#letters td:nth-child(3)", "total")


    def test_a_step_opens_with_its_latest_failure_and_a_group_shows_a_real_error(self):
        self.serve_orders()
        latest = json.dumps({"id": MARKUP, "paid": True, "price": "latest"})
        self.append([latest, "no JSON"])  # the second fails at another step
        self.wait_for_route(dead_lettered=3)
        self.open_unlocked()
        self.wait_for_text("#letters td:first-child", *"123")
        errors = self.texts("#letters td.error")
        endings = tuple(" \N{MULTIPLICATION SIGN} " + error for error in errors)
        self.assertEqual(sum(group.endswith(endings) for group in self.texts("#groups button")), 2)
        self.click("[data-path='steps[8]']")
        self.wait_for_text("#step-failure .pane > pre", latest)
        self.assertIn("at steps[8],", self.texts("#step-failure .cause")[0])
        self.assertEqual((self.texts("#step-failure strong"), self.texts("body img, body script")), (["Latest failure"], []))


    def test_a_message_is_found_in_the_journal_and_the_dead_letters(self):
        self.settings["journal"] = {}
        self.serve_orders(trace_key="id")
        for value in ("unpaid", MARKUP):
            path = "/api/trace?value=" + urllib.parse.quote(value)
            self.until(lambda path=path: re.search('"(filtered|dead_lettered)"', self.get(path, operations.AUTHORIZED).text))
        self.open_unlocked()
        self.find("unpaid")
        self.wait_for_text("#findings .state", "filtered")
        self.assertIn("paid (steps[7])", self.texts("#findings dd"))
        self.press(Keys.ESCAPE)
        self.find(MARKUP)
        self.wait_for_text("#findings .state", "dead lettered")
        self.assertIn(MARKUP, self.texts("#findings dd"))
        self.assertEqual(self.texts("body img, body script"), [])
        self.press(Keys.ESCAPE)
        self.find("onerror")
        self.wait_for_text("#findings button", "Dead letter 1")
        self.activate("Open dead letter 1")
        self.wait_for_text("#letter[open] h2", "Dead letter 1")


    def test_rows_are_stacked_at_390_px(self):
        self.use_phone()
        self.open_pipeline()
        script = "return [...document.querySelectorAll(arguments[0])].map((node) => node.getBoundingClientRect()[arguments[1]])"
        self.assertLessEqual(max(self.browser.execute_script(script, "button, .box", "right")), 390)
        self.assertGreater(min(self.browser.execute_script(script, "td.error", "width")), 300)


    def test_the_diagram_shows_the_table_links_and_dropped_fields(self):
        self.open_pipeline()
        self.assertEqual(self.texts("#diagram .note"), ["drops card", "table orders"])
        self.assertIn("dropped from 1 row", self.texts("#dropped")[0])
        self.assertNotIn("orders", self.get("/api/topology").text)
        self.click("[aria-label='Fed by webhook']")
        self.wait_for_text("#diagram .links", "Feeds load")


    def test_the_limit_is_named_and_marked_in_the_diagram(self):
        self.open_pipeline()
        self.click("[aria-label='Fed by webhook']")
        self.until(lambda: self.append(["{}"]) and "limited by input (file)" in self.texts("#limit")[0])
        self.assertEqual(self.texts("#diagram .limit strong"), ["file"])


    def test_each_part_of_a_split_is_shown_with_its_whole(self):
        self.serve({"r": route(copying()["input"], file("out"), steps=[{"split": {}}])})
        self.open_unlocked()
        self.click("button[data-path='steps[0]']")
        self.until(lambda: self.append(["[1,2]", "[3,4,5]"]) and len(self.texts("#sample-list li")) == 5)
        panes = self.texts("#sample-list .pane > pre")
        pairs = set(zip(panes[::2], panes[1::2], strict=False))
        self.assertEqual(len(panes), 10)
        self.assertLessEqual(pairs, {("[1,2]", "1"), ("[1,2]", "2"), ("[3,4,5]", "3"), ("[3,4,5]", "4"), ("[3,4,5]", "5")})

    def test_an_input_and_an_output_open_with_their_own_latest_failure(self):
        self.append(["id,price", "1,2,3", "2,refused", "3,fails at the step"])
        source = copying()["input"]
        source["file"]["format"] = "csv"
        output = self.http_output(lambda handler: handler.reply(400))
        steps = [{"when": "id == '3'", "transform": "set($root, 'total', price * 2)"}]
        self.serve({"r": route(source, output, steps=steps)})
        self.wait_for_route(dead_lettered=3)
        self.open_unlocked()
        for path, payload in (("input", "1,2,3"), ("output", "refused")):
            self.click(f"[data-path='{path}']")
            self.wait_for_match("#step-failure .pane > pre", payload)
            self.click("#step-letters")
            self.wait_for_text("#letters td:nth-child(3)", path)
        self.click("#any-place")
        self.wait_for_text("#letters td:first-child", *"123")

    def test_the_samples_of_a_failed_route_say_that_none_will_come(self):
        self.append(["too long"])
        self.serve({"r": copying(max_message_bytes=1) | {"on_error": "stop"}, "other": copying(target="other")})
        self.wait_for_route(state="failed")
        self.open_unlocked("#route=r")
        self.click("[data-path='output']")
        self.wait_for_match("#samples[open] #sample-status", "^No messages pass now: .")


if __name__ == "__main__":
    bridge.main()
