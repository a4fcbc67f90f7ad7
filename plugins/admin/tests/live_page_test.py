"""The live page in headless Chromium."""

import contextlib
import json
import os
import re
import shutil
import sqlite3
import urllib.parse

import bridge
import operations
import web
from operations import TOKEN, copying, with_steps
from routes import file, route
from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.expected_conditions import alert_is_present

MARKUP = '<img src=x onerror="document.title=1"><script>document.title=2</script>'


def start_browser():
    options = webdriver.ChromeOptions()
    options.binary_location = shutil.which("chromium")
    flags = "headless disable-gpu disable-quic no-first-run disable-background-networking disable-component-update disable-sync"
    for flag in [*flags.split(), "window-size=1400,900", "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]:
        options.add_argument("--" + flag)
    if os.geteuid() == 0:
        options.add_argument("--no-sandbox")
    return webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)


class Page(operations.Case):
    @classmethod
    def setUpClass(cls):
        cls.browser = start_browser()
        cls.addClassCleanup(cls.browser.quit)

    def open(self):
        self.browser.get(f"http://127.0.0.1:{self.port}/")
        self.until(lambda: self.texts("#name") != [""])

    def texts(self, selector):
        return self.browser.execute_script("return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)", selector)

    def wait_for_text(self, selector, *expected):
        self.until(lambda: self.texts(selector) == list(expected))

    def press(self, *keys):
        webdriver.ActionChains(self.browser).send_keys(*keys).perform()

    def tab_to(self, label):
        for _ in range(30):
            self.press(Keys.TAB)
            if self.browser.switch_to.active_element.accessible_name == label:
                return
        self.fail(f"{label} cannot be reached by keyboard")

    def activate(self, label):
        self.tab_to(label)
        self.press(Keys.ENTER)

    def unlock(self, token=TOKEN):
        self.browser.find_element("id", "token").send_keys(token, Keys.ENTER)
        if token == TOKEN:
            self.until(self.browser.find_element("id", "lock").is_displayed)
            self.until(lambda: self.browser.execute_script("return document.activeElement.id") == "routes")  # the last step of a login

    def click(self, selector):
        """Finds and clicks in one step, because an update may replace the element."""
        self.browser.execute_script("setTimeout(() => document.querySelector(arguments[0]).click())", selector)

    def confirm(self, question):
        self.until(lambda: alert_is_present()(self.browser))
        self.assertEqual(self.browser.switch_to.alert.text, question)
        self.browser.switch_to.alert.accept()

    def open_pipeline(self):
        """Shows a route that has written one row and has eight dead letters, with two causes."""
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            database.execute("CREATE TABLE orders (id INTEGER, customer TEXT NOT NULL, total INTEGER CHECK (total > 0))")
        self.append([f'{{"id":{n},"customer":"Ann {n}","total":-1}}' for n in range(1, 6)])
        self.append([f'{{"id":{n},"customer":null,"total":1}}' for n in range(6, 9)])
        self.append(['{"id":9,"customer":"Bo","total":1,"coupon":"x"}'])
        source = with_steps(copying("queue")["input"], {"transform": {"expression": "omit($root, 'card')"}})
        table = {"sqlx": {"url": "sqlite://shop.db", "table": "orders", "on_unknown_field": "warn"}}
        self.append([], "queue")
        self.serve({"load": route(source, table), "webhook": copying(target="queue")})
        self.wait_for_route("load", dead_lettered=8, delivered=1)
        self.open()
        self.unlock()
        self.wait_for_text("#letters td:first-child", *"12345678")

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

    def find(self, value):
        self.browser.find_element("id", "wanted").clear()
        self.browser.find_element("id", "wanted").send_keys(value, Keys.ENTER)

    def use_phone(self):
        screen = {"width": 390, "height": 844, "deviceScaleFactor": 1, "mobile": False}
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", screen)
        self.addCleanup(self.browser.execute_cdp_cmd, "Emulation.clearDeviceMetricsOverride", {})

    def edit_and_replay(self, payload):
        self.browser.find_element("id", "edit").click()
        editor = self.browser.find_element("id", "editor")
        editor.clear()
        editor.send_keys(payload)
        self.click("#save-replay")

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
        self.assertEqual((self.texts("[aria-selected=true] .rate"), self.texts(".limit")), (["idle"], []))

    def test_samples_need_the_token_and_stay_text(self):
        self.serve_orders()
        self.open()
        self.click("[data-path='steps[8]']")
        self.wait_for_text("#notice", "Enter the token to see samples.")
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

    def test_a_stall_is_shown_and_its_message_skipped_with_the_token(self):
        stub = web.Stub(lambda handler: handler.reply(500, handler.seen.body))
        self.addCleanup(stub.close)
        self.serve({"r": route(self.append([MARKUP]), {"http": {"url": stub.url}})})
        self.open()
        self.until(lambda: self.texts("#stall-text")[0].startswith("stalled for"))
        self.click("#show-front")
        self.wait_for_text("#notice", "Enter the token to skip a message.")
        self.unlock()
        self.until(lambda: "status 500" in self.texts("#stall-text")[0])
        self.click("#show-front")
        self.wait_for_text("#front[open] pre", MARKUP)
        self.assertEqual((self.texts("body img, body script"), self.route_status()["dead_lettered"]), ([], 0))
        self.activate("Make it a dead letter")
        self.wait_for_text("#letters td:first-child", "1")
        self.until(lambda: not self.browser.find_element("id", "stall").is_displayed())

    def test_waiting_messages_are_counted_and_their_error_needs_the_token(self):
        stub = web.Stub(lambda handler: handler.reply(409))
        self.addCleanup(stub.close)
        self.settings["permanent_state_dir"] = True
        output = with_steps(
            {"http": {"url": stub.url, "retry_statuses": [409]}}, {"retry": {"initial_interval": "1h", "max_interval": "1h"}}
        )
        self.serve({"r": route(self.append(["first", "second"]), output)})
        self.open()
        self.until(lambda: self.texts("#waiting")[0].startswith("2 waiting · next attempt at "))
        self.assertNotIn("status 409", self.texts("#waiting")[0])
        self.assertIn("2 waiting", self.texts("#routes li")[0])
        self.unlock()
        self.until(lambda: "status 409" in self.texts("#waiting")[0])

    def test_a_step_leads_to_its_dead_letters(self):
        self.append(["no JSON"])
        self.serve_orders()
        self.open()
        self.unlock()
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
        self.open()
        self.unlock()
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
        self.open()
        self.unlock()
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

    def test_tables_are_counted_and_listed_unless_they_are_in_step(self):
        self.serve({"r": copying()})
        self.open()
        tables = [
            {"table": "a", "state": "in_step"},
            {"schema": "s", "table": "b", "state": "copying", "rows_read": 5, "rows_expected": 9},
            {"table": "c", "state": "set_aside", "reason": "denied"},
        ]
        add_to_status = """const read = Response.prototype.json, tables = arguments[0];
            Response.prototype.json = async function () {
              const body = await read.call(this);
              if (body.routes?.r?.state) body.routes.r.tables = tables;
              return body;
            };"""
        self.browser.execute_script(add_to_status, tables)
        lines = ["Tables: 1 set aside, 1 copying, 1 in step", "c is set aside: denied", "s.b is copying (5 of about 9 rows)"]
        self.wait_for_text("#tables", "\n".join(lines))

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

    def test_a_replay_fails_again_until_the_payload_is_edited(self):
        self.open_pipeline()
        self.click("[aria-label='Replay dead letter 1']")
        self.until(lambda: "store" in self.texts("#notice")[0])
        self.assertRegex(self.texts("#notice")[0], r"^Dead letter 1 failed again: .*CHECK.* \(8 still in the store")
        self.click("[aria-label='View dead letter 1']")
        self.wait_for_text("#letter[open] h2", "Dead letter 1")
        self.edit_and_replay('{"customer":null}')
        self.until(lambda: "NOT NULL" in self.texts("#letter-error")[0])
        self.assertRegex(self.texts("#letter-notice")[0], "failed again: .*NOT NULL")
        self.assertEqual(self.texts("#original"), ['{"id":1,"customer":"Ann 1","total":-1}'])
        self.edit_and_replay('{"id":1,"customer":"a/é"}')
        self.wait_for_text("#notice", "Dead letter 1 delivered (7 still in the store)")
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            self.assertEqual(database.execute("SELECT customer FROM orders WHERE id = 1").fetchall(), [("a/é",)])

    def test_group_search_and_delete(self):
        self.open_pipeline()
        self.assertEqual([text.split()[0] for text in self.texts("#groups button")], ["5", "3"])
        self.click("#groups button:last-child")
        self.wait_for_text("#letters td:first-child", *"678")
        self.browser.find_element("id", "delete-all").click()
        self.confirm("Permanently delete 3 dead letters of load?")
        self.wait_for_text("#letter-hint", "No dead letter matches.")
        self.click("#groups button:last-child")
        self.wait_for_text("#letters td:first-child", *"12345")
        self.browser.find_element("id", "search").send_keys("ann 4")
        self.wait_for_text("#letters td:first-child", "4")
        self.click("[aria-label='Delete dead letter 4']")
        self.confirm("Delete dead letter 4 permanently?")
        self.wait_for_text("#letter-count", "4 stored")

    def test_a_failed_route_shows_warnings_apart_and_can_be_restarted(self):
        self.serve({"r": copying("late", max_message_bytes=1) | {"on_error": "stop"}, "other": copying(target="other")})
        self.wait_for_route(state="reconnecting")
        self.append(["too long"], "late")
        self.open()
        self.unlock()
        self.until(lambda: "refused a message" in self.texts("#cause")[0])
        self.assertNotIn("late", self.texts("#cause")[0])
        self.assertRegex(self.texts("#warnings")[0], r"\d+ s ago: .*late")
        self.write("late", "x\n")
        self.activate("Restart")
        self.wait_for_route(state="running", delivered=1)

    def test_view_unlock_pause_and_resume(self):
        running = self.serve({"r": copying()})
        self.open()
        self.wait_for_text("#state", "running")
        self.assertEqual(self.texts("#diagram .box strong"), ["file", "file", "state directory"])
        self.until(lambda: self.append(["x"] * 5) and self.texts("#plots figcaption span")[-1] not in ("p99 \N{EN DASH}", ""))
        self.wait_for_text("[data-counter=delivered]", f"{len(self.lines('in')):,}")
        self.assertFalse(self.browser.find_element("id", "pause").is_enabled())
        self.unlock("wrong")
        self.wait_for_text("#notice", "The token is wrong.")
        self.unlock()
        self.activate("Pause")
        self.wait_for_route(state="paused")
        self.wait_for_text("#pause", "Resume")
        self.press(Keys.ENTER)
        self.wait_for_route(state="running")
        loaded = self.browser.execute_script("return performance.getEntriesByType('resource').map((one) => new URL(one.name).host)")
        self.assertEqual(set(loaded), {f"127.0.0.1:{self.port}"})
        self.stop(running)
        self.until(self.browser.find_element("id", "offline").is_displayed)

    def test_markup_stays_text_and_a_dead_letter_is_replayed(self):
        self.append([MARKUP, "second"])
        refusals = self.scripted(*[{"answer": "refused", "text": MARKUP}] * 2)
        self.serve({MARKUP: route(copying()["input"], refusals, dead_letters={"stop_after": 2})})
        self.wait_for_route(MARKUP, state="paused")
        self.open()
        self.assertEqual((self.texts("#name"), self.texts("#letters tbody tr")), ([MARKUP], []))
        self.assertNotIn(MARKUP, self.texts("#cause")[0])
        self.unlock()
        self.until(lambda: MARKUP in self.texts("#cause")[0])
        self.wait_for_text("#letters td.error", MARKUP, MARKUP)
        self.activate("View dead letter 1")
        self.wait_for_text("#payload", MARKUP)
        self.assertEqual((self.browser.title, self.texts("body img, body script")), ("mqbridge", []))
        self.press(Keys.ESCAPE)
        self.configure({MARKUP: copying()})
        self.reload()
        self.activate("Replay dead letter 1")
        self.wait_for_text("#notice", "Dead letter 1 delivered (1 still in the store)")
        self.wait_for_text("#letters td:first-child", "2")
        self.assertEqual(self.lines(), [MARKUP])

    def test_200_routes_by_keyboard(self):
        self.serve({f"route-{n}": route({"memory": {"topic": f"t{n}"}}, {"null": {}}) for n in range(200)}, "--log-level", "warning")
        self.open()
        self.assertEqual(len(self.texts("#routes li")), 200)
        self.press("/", "e-19", Keys.ENTER, Keys.ARROW_DOWN)
        self.assertEqual((self.texts("#name"), len(self.texts("#routes li:not([hidden])"))), (["route-190"], 11))
        self.press(Keys.END)
        self.assertEqual(self.texts("#name"), ["route-199"])


if __name__ == "__main__":
    bridge.main()
