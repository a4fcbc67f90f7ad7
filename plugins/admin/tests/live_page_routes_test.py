"""How the live page shows the health of routes, and how it selects and pauses them."""

import signal

import bridge
import live_page
import servers
from live_page import MARKUP
from operations import copying, with_steps
from routes import route
from selenium.webdriver.common.keys import Keys

GREEN, RED = "rgb(21, 112, 59)", "rgb(179, 38, 30)"


def quiet_routes(*names):
    return {name: route({"memory": {"topic": name}}, {"null": {}}) for name in names}


class Trouble(live_page.Case):
    def badge_colours(self):
        script = "return [...document.querySelectorAll('#routes .state')].map((one) => getComputedStyle(one).color)"
        return self.browser.execute_script(script)

    def unreachable_output(self):
        return {"http": {"url": f"http://127.0.0.1:{servers.free_port()}"}}

    def failing_output(self):
        return self.http_output(lambda handler: handler.reply(500, handler.seen.body))

    def test_routes_whose_messages_fail_are_counted_and_come_first_with_their_reason(self):
        refusing = route(self.append(["x"] * 3, "refused"), self.http_output(lambda handler: handler.reply(400)))
        down = route(self.append(["x"], "undelivered"), self.unreachable_output())
        self.serve(quiet_routes("good", "fine") | {"refusing": refusing, "down": down})
        self.open()
        self.wait_for_text("#routes strong", "down", "refusing", "good", "fine")
        self.wait_for_text("#attention", "2 of 4 routes need attention")
        self.wait_for_text("#routes li:nth-child(-n+2) .state", "disconnected", "dead lettering")
        reason = r"^(([23]) of the last \2 messages were|the last message was) dead-lettered"  # outcomes leave the last 30 seconds
        self.wait_for_match("#routes li:nth-child(2) .cause", reason)
        self.until(lambda: self.badge_colours() == [RED, RED, GREEN, GREEN])

    def test_one_stalled_route_among_100_is_in_view_and_the_filter_finds_it(self):
        stalling = route(self.append(["x"]), self.failing_output())
        self.serve(quiet_routes(*(f"route-{n}" for n in range(99))) | {"z": stalling}, "--log-level", "warning")
        self.open()
        self.wait_for_text("#routes li:first-child strong", "z")
        self.assertTrue(self.is_in_view("#routes li:first-child"))
        self.assertEqual(self.texts("#attention"), ["1 of 100 routes needs attention"])
        self.press("/", "stalled")
        self.wait_for_text("#routes li:not([hidden]) strong", "z")

    def test_a_stall_prints_its_error_once_and_a_double_click_skips_one_message(self):
        self.serve({"r": route(self.append([MARKUP]), self.failing_output())})
        self.open()
        self.wait_for_match("#stall-text", "^stalled for")
        self.click("#show-front")
        self.wait_for_notice("^Enter the token to skip a message.$")
        self.unlock()
        self.wait_for_match("#route", "status 500")
        self.assertEqual(self.text("#route").count("status 500"), 1, self.text("#route"))
        self.click("#show-front")
        self.wait_for_text("#front[open] pre", MARKUP)
        self.assertEqual((self.texts("body img, body script"), self.route_status()["dead_lettered"]), ([], 0))
        self.double_click("#skip")
        self.wait_for_text("#letters td:first-child", "1")
        self.until(lambda: not self.is_shown("#stall"))
        self.assertEqual(self.actions(), ["skip"])
        self.wait_for_notice("is now a dead letter")
        self.assertRegex(self.notices()[-1], "is now a dead letter")

    def test_a_refused_connection_is_shown_without_the_token_and_a_response_is_not(self):
        del self.settings["admin"]["token"]
        down = route(self.append(["x"], "undelivered"), self.unreachable_output())
        self.serve({"down": down, "r": route(self.append(["private"]), self.failing_output())})
        self.open("#route=down")
        self.wait_for_match("#cause", "(?i)refused|connect to")
        self.assertNotIn("may quote", self.text("#route"))
        self.press("/", "r", Keys.ENTER)
        self.wait_for_match("#cause", "^a message keeps failing: an error that may quote a message")
        self.assertNotRegex(self.text("#cause, #stall, #routes"), "private|token")

    def test_waiting_messages_are_counted_and_their_error_needs_the_token(self):
        self.settings["permanent_state_dir"] = True
        conflicting = self.http_output(lambda handler: handler.reply(409), retry_statuses=[409])
        output = with_steps(conflicting, {"retry": {"initial_interval": "1h", "max_interval": "1h"}})
        self.serve({"r": route(self.append(["first", "second"]), output)})
        self.open()
        self.wait_for_match("#waiting", r"^2 waiting · next attempt in \d+ (min|h) · attempt 1 failed")
        self.assertNotIn("status 409", self.text("body"))
        self.assertIn("2 waiting", self.text("#routes li"))
        self.unlock()
        self.wait_for_match("#cause, #waiting", "status 409")
        self.assertEqual(self.text("#route").count("status 409"), 1, self.text("#route"))

    def test_a_failed_route_shows_warnings_apart_and_can_be_restarted(self):
        self.serve({"r": copying("late", max_message_bytes=1) | {"on_error": "stop"}, "other": copying(target="other")})
        self.wait_for_route(state="reconnecting")
        self.append(["too long"], "late")
        self.open_unlocked("#route=r")
        self.until(lambda: "refused a message" in self.texts("#cause")[0])
        self.assertNotIn("late", self.texts("#cause")[0])
        self.assertRegex(self.texts("#warnings")[0], r"\d+ s ago: .*late")
        self.write("late", "x\n")
        self.activate("Restart")
        self.wait_for_route(state="running", delivered=1)



class Freshness(live_page.Case):
    def test_a_host_that_does_not_respond_is_a_warning_in_view_until_it_does(self):
        self.use_phone()
        host = self.serve({"r": copying()})
        self.open_unlocked()
        self.browser.execute_script("scrollTo(0, document.body.scrollHeight)")
        self.assertFalse(self.is_in_view("header"))
        self.addCleanup(host.process.send_signal, signal.SIGCONT)
        host.process.send_signal(signal.SIGSTOP)
        self.until(lambda: self.is_in_view("#offline"))
        self.assertEqual(self.texts("#offline"), ["This page is out of date. The host is not responding."])  # no request has timed out
        self.assertEqual(self.browser.find_element("tag name", "main").value_of_css_property("filter"), "grayscale(1)")
        host.process.send_signal(signal.SIGCONT)
        self.until(lambda: not self.is_shown("#offline"))

    def test_durations_come_from_the_host(self):
        self.serve({"r": copying()})
        self.open()
        for offset in (-3_600_000, 7_200_000):
            script = "window.realNow ??= Date.now; Date.now = () => realNow() + arguments[0]"
            self.browser.execute_script(script, offset)
            self.browser.execute_script("document.getElementById('since').textContent = ''")  # the next poll writes it again
            self.wait_for_match("#since", r"^for [1-9]\d* (s|min)")
            self.assertRegex(self.text("#summary"), r"up [1-9]\d* (s|min)")

    def test_notices_end_with_the_outage_or_expire(self):
        host = self.serve({"r": copying()})
        self.open_unlocked()
        host.process.kill()  # after a graceful stop, the last poll could have disabled the button
        host.process.wait()
        self.until(lambda: self.is_shown("#offline"))
        self.click("#pause")
        self.wait_for_notice("^The host did not respond")
        self.serve({"r": copying()})
        self.until(lambda: not self.is_shown("#offline"))
        self.assertEqual(self.texts("#notice"), [""])
        self.click("#lock")
        self.click("button[data-path='input']")
        self.wait_for_notice("^Enter the token to see samples")
        self.wait_for_text("#notice", "")


class Pause(live_page.Case):
    def test_view_unlock_pause_and_resume(self):
        running = self.serve({"r": copying()})
        self.open()
        self.wait_for_text("#state", "running")
        self.assertEqual(self.texts("#diagram .box strong"), ["file", "file", "state directory"])
        self.until(lambda: self.append(["x"] * 5) and self.texts("#plots figcaption span")[-1] not in ("p99 \N{EN DASH}", ""))
        self.wait_for_text("[data-counter=delivered]", f"{len(self.lines('in')):,}")
        self.assertFalse(self.browser.find_element("id", "pause").is_enabled())
        self.unlock("wrong")
        self.wait_for_notice("^The token is wrong.$")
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


    def test_a_double_click_only_pauses(self):
        self.serve({"r": copying()})
        self.open_unlocked()
        self.mouse_click("#pause")
        self.wait_for_text("#pause", "Resume")
        self.mouse_click("#pause", count=2)
        self.assertEqual(self.actions(), ["pause"])
        self.wait_for_route(state="paused")

    def test_a_pause_that_has_not_taken_effect_is_shown_and_can_be_withdrawn(self):
        self.serve({"r": copying("late")})
        self.wait_for_route(state="reconnecting")
        self.open_unlocked()
        self.click("#pause")
        self.wait_for_text("#pause", "Resume")
        self.assertTrue(self.is_shown("#pause-requested"))
        self.click("#pause")
        self.wait_for_text("#pause", "Pause")
        self.assertFalse(self.is_shown("#pause-requested"))
        self.append(["x"], "late")
        self.wait_for_route(state="running", delivered=1)


class Selection(live_page.Case):
    def test_200_routes_by_keyboard(self):
        self.serve({f"route-{n}": route({"memory": {"topic": f"t{n}"}}, {"null": {}}) for n in range(200)}, "--log-level", "warning")
        self.open("#route=route-0")
        self.assertEqual(len(self.texts("#routes li")), 200)
        self.press("/", "e-19", Keys.ENTER, Keys.ARROW_DOWN)
        self.assertEqual((self.texts("#name"), len(self.texts("#routes li:not([hidden])"))), (["route-190"], 11))
        self.press(Keys.END)
        self.assertEqual(self.texts("#name"), ["route-199"])


    def test_long_names_are_shown_whole(self):
        self.serve(quiet_routes(*(f"orders_from_the_warehouse_to_the_shop_in_{town}" for town in ("bern", "bonn"))))
        self.open()
        script = "return [...document.querySelectorAll('#routes strong')].map((name) => name.scrollWidth <= name.clientWidth)"
        self.assertEqual(self.browser.execute_script(script), [True, True])

    def test_enter_opens_the_route_with_exactly_the_typed_name(self):
        self.serve(quiet_routes("feed-19", "feed-1"))
        self.open("#route=feed-19")
        self.press("/", "feed-1", Keys.ENTER)
        self.assertEqual((self.texts("#name"), self.browser.current_url.partition("#")[2]), (["feed-1"], "route=feed-1"))

    def test_the_address_selects_a_route_and_no_other_stands_in_for_a_missing_one(self):
        self.serve(quiet_routes("first", "second"))
        self.open("#route=gone")
        self.assertFalse(self.is_shown("#route"))
        self.assertRegex(self.text("#missing"), "^The host has no route named gone")
        self.browser.execute_script("location.hash = 'route=second'")
        self.wait_for_text("#route:not([hidden]) #name", "second")
        self.configure(quiet_routes("first"))
        self.reload()
        self.wait_for_match("#missing", "^The host has no route named second")
        self.assertFalse(self.is_shown("#route"))


if __name__ == "__main__":
    bridge.main()
