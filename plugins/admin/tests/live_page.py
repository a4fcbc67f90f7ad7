"""Drives the live page in headless Chromium."""

import contextlib
import functools
import os
import re
import shutil
import sqlite3
import unittest

import operations
import web
from operations import TOKEN, copying, with_steps
from routes import route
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


@functools.cache
def shared_browser():
    browser = start_browser()
    unittest.addModuleCleanup(browser.quit)
    return browser


class Case(operations.Case):
    """The tests of a file share one browser. Each has its own port, and so its own session."""

    def setUp(self):
        super().setUp()
        self.browser = shared_browser()
        self.addCleanup(self.leave_page)

    def leave_page(self):
        if alert_is_present()(self.browser):
            self.browser.switch_to.alert.dismiss()
        self.browser.get("about:blank")

    def open(self, fragment=""):
        self.browser.get(f"http://127.0.0.1:{self.port}/{fragment}")
        self.until(lambda: self.texts("#routes li"))
        self.watch_notices()
        self.watch_actions()

    def open_unlocked(self, fragment=""):
        self.open(fragment)
        self.unlock()

    def texts(self, selector):
        return self.browser.execute_script("return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)", selector)


    def text(self, selector):
        return "\n".join(self.texts(selector))

    def is_shown(self, selector):
        return self.browser.execute_script("return Boolean(document.querySelector(arguments[0])?.checkVisibility())", selector)

    def is_in_view(self, selector):
        script = """const box = document.querySelector(arguments[0]).getBoundingClientRect();
            return box.height > 0 && box.top >= 0 && box.bottom <= innerHeight"""
        return self.browser.execute_script(script, selector)

    def wait_for_text(self, selector, *expected):
        with self.reporting(selector):
            self.until(lambda: self.texts(selector) == list(expected))

    def wait_for_match(self, selector, pattern):
        with self.reporting(selector):
            self.until(lambda: re.search(pattern, self.text(selector)))

    @contextlib.contextmanager
    def reporting(self, selector):
        try:
            yield
        except AssertionError as failure:
            failure.add_note(f"{selector} shows {self.texts(selector)}")
            raise

    def watch_notices(self):
        """A notice expires, so a slow test could miss it."""
        script = """window.notices = [];
            const notice = document.getElementById("notice");
            new MutationObserver(() => notice.textContent && notices.push(notice.textContent)).observe(notice, {childList: true})"""
        self.browser.execute_script(script)

    def notices(self):
        """All since the page was opened."""
        return self.browser.execute_script("return notices")

    def wait_for_notice(self, pattern):
        with self.reporting("#notice"):
            self.until(lambda: any(re.search(pattern, notice) for notice in self.notices()))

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
        self.until(lambda: self.is_shown(selector))
        self.browser.execute_script("setTimeout(() => document.querySelector(arguments[0]).click())", selector)

    def double_click(self, selector):
        self.mouse_click(selector)
        self.press_mouse(2)

    def mouse_click(self, selector, count=1):
        """The count 2 is the second click of a double click."""
        self.until(lambda: self.is_shown(selector) and self.click_hits(selector, count))

    def click_hits(self, selector, count):
        """An update may move the element before the mouse arrives. The page then does not get the click."""
        script = """const target = document.querySelector(arguments[0]);
            target.scrollIntoView({block: "center"});
            window.hasHit = false;
            const check = (event) => (hasHit = event.target.matches(arguments[0])) || event.stopImmediatePropagation();
            addEventListener("click", check, {capture: true, once: true});
            const box = target.getBoundingClientRect();
            return {x: box.x + box.width / 2, y: box.y + box.height / 2}"""
        self.pointer = self.browser.execute_script(script, selector)
        self.press_mouse(count)
        return self.browser.execute_script("return hasHit")

    def press_mouse(self, count):
        for kind in ("mousePressed", "mouseReleased"):
            self.browser.execute_cdp_cmd("Input.dispatchMouseEvent", {"type": kind, "button": "left", "clickCount": count} | self.pointer)

    def watch_actions(self):
        script = """window.actions = [];
            const send = fetch;
            window.fetch = (url, options) => (options.method === "POST" && actions.push(url.match(/api.(\\w+)/)[1]), send(url, options))"""
        self.browser.execute_script(script)

    def actions(self):
        """The names of the actions that the page has sent since it was opened."""
        return self.browser.execute_script("return actions")

    def confirm(self, question):
        self.until(lambda: alert_is_present()(self.browser))
        self.assertEqual(self.browser.switch_to.alert.text, question)
        self.browser.switch_to.alert.accept()


    def find(self, value):
        self.browser.find_element("id", "wanted").clear()
        self.browser.find_element("id", "wanted").send_keys(value, Keys.ENTER)


    def use_phone(self):
        screen = {"width": 390, "height": 844, "deviceScaleFactor": 1, "mobile": False}
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", screen)
        self.addCleanup(self.browser.execute_cdp_cmd, "Emulation.clearDeviceMetricsOverride", {})


    def open_letter(self, number):
        self.click(f"[aria-label='View dead letter {number}']")
        self.wait_for_text("#letter[open] h2", f"Dead letter {number}")

    def edit(self, payload):
        self.click("#edit")
        self.until(lambda: self.is_shown("#editor"))
        editor = self.browser.find_element("id", "editor")
        editor.clear()
        editor.send_keys(payload)

    def editor_text(self):
        return self.browser.find_element("id", "editor").get_property("value")

    def http_output(self, script, **options):
        """To a server that runs `script` for each request."""
        stub = web.Stub(script)
        self.addCleanup(stub.close)
        return {"http": {"url": stub.url} | options}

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
        self.open_unlocked("#route=load")
        self.wait_for_text("#letters td:first-child", *"12345678")

