"""How the live page lists, replays and edits dead letters."""

import contextlib
import json
import sqlite3
import threading

import bridge
import live_page
from live_page import MARKUP
from operations import AUTHORIZED, TOKEN, copying, with_steps
from routes import file, route
from selenium.webdriver.common.keys import Keys


class Case(live_page.Case):
    """The server of the route `r` runs `respond`, which refuses everything until a test replaces it."""

    def setUp(self):
        super().setUp()
        self.respond = lambda handler: handler.reply(400)
        self.delivered = []
        self.output = self.http_output(lambda handler: self.respond(handler), request_timeout="10m")

    def accept(self, handler):
        self.delivered.append(handler.seen.body.decode())
        handler.reply(200)

    def open_with_letters(self, *payloads, **options):
        """The dead letters have the ids 1, 2 and so on."""
        self.serve({"r": route(self.append(payloads), self.output, ordered=True, **options)})
        self.wait_for_route(dead_lettered=len(payloads))
        self.open_unlocked()
        self.wait_for_text("#letters td:first-child", *map(str, range(1, min(len(payloads), 50) + 1)))

    def stored_payload(self, number):
        return json.loads(self.get(f"/api/letter?id={number}", AUTHORIZED).text)["payload"]


class List(Case):
    def test_group_search_and_delete(self):
        self.open_pipeline()
        self.assertEqual([text.split()[0] for text in self.texts("#groups button")], ["5", "3"])
        self.click("#groups button:last-child")
        self.wait_for_text("#letters td:first-child", *"678")
        self.click("#delete-all")
        self.confirm("Permanently delete 3 dead letters of load?")
        self.wait_for_text("#letter-hint", "No dead letter matches.")
        self.click("#groups button:last-child")
        self.wait_for_text("#letters td:first-child", *"12345")
        self.browser.find_element("id", "search").send_keys("ann 4")
        self.wait_for_text("#letters td:first-child", "4")
        self.click("[aria-label='Delete dead letter 4']")
        self.confirm("Delete dead letter 4 permanently?")
        self.wait_for_text("#letter-count", "4 stored")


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
        self.wait_for_notice(r"^Dead letter 1 delivered \(1 still in the store\)$")
        self.wait_for_text("#letters td:first-child", "2")
        self.assertEqual(self.lines(), [MARKUP])


    def test_a_row_previews_the_key_and_the_payload(self):
        envelopes = [{"message_id": "1", "payload": "x" * 300, "metadata": {"key": MARKUP}}, {"message_id": "2", "payload": [MARKUP]}]
        source = self.append(map(json.dumps, envelopes))
        source["file"]["format"] = "envelope_json"
        self.serve({"r": route(source, self.output, ordered=True)})
        self.open_unlocked()
        self.wait_for_text("#letters .message > *", f"key {MARKUP}", '"' + "x" * 199 + "…", json.dumps([MARKUP]))
        self.assertEqual(self.texts("body img, body script"), [])

    def test_emptying_the_last_page_returns_to_the_one_before(self):
        self.open_with_letters(*range(51))
        self.click("#next-page")
        self.wait_for_text("#letters td:first-child", "51")
        self.click("[aria-label='Delete dead letter 51']")
        self.confirm("Delete dead letter 51 permanently?")
        self.wait_for_text("#letters td:first-child", *map(str, range(1, 51)))
        self.assertEqual((self.is_shown("#first-page"), self.is_shown("#next-page")), (False, False))


class Replay(Case):
    def test_a_double_click_replays_only_the_chosen_dead_letter(self):
        self.open_with_letters("a", "b", "c")
        self.respond = self.accept
        self.mouse_click("[aria-label='Replay dead letter 1']")
        self.wait_for_text("#letters td:first-child", "2", "3")
        self.wait_for_notice("^Dead letter 1 delivered")
        self.mouse_click("[aria-label='Replay dead letter 2']", count=2)
        self.assertEqual((self.actions(), self.delivered), (["replay"], ["a"]))

    def test_a_double_click_saves_and_replays_once(self):
        self.open_with_letters("a", "b")
        self.respond = self.accept
        self.open_letter(1)
        self.edit("corrected")
        self.double_click("#save-replay")
        self.wait_for_text("#letters td:first-child", "2")
        self.assertEqual((self.actions(), self.delivered), (["edit", "replay"], ["corrected"]))
        self.wait_for_notice("^Dead letter 1 delivered")
        self.assertEqual(self.notices(), ["Saved.", "Dead letter 1 delivered (1 still in the store)"])

    def test_a_replay_that_a_dlq_step_takes_is_a_failure_with_its_destination(self):
        self.open_with_letters("a", "b")
        self.configure({"r": route(self.append([]), with_steps(self.output, {"dlq": {"endpoint": file("rejected.jsonl")}}))})
        self.reload()
        self.until(lambda: "dlq" in self.text("#diagram"))
        self.click("[aria-label='Replay dead letter 1']")
        self.wait_for_notice(r"^Dead letter 1 failed again and went to file .*rejected\.jsonl \(1 still in the store\)$")
        self.assertEqual(self.bridge("dlq", "replay").stdout, "r: 1 of 1 replayed (1 failed again and went to a dlq step)\n")
        self.assertEqual(self.lines("rejected.jsonl"), ["a", "b"])

    def test_a_dead_letter_counts_once_however_often_its_replay_tries(self):
        self.open_with_letters("a", "b", "c", max_deliveries=2)
        self.respond = lambda handler: self.accept(handler) if handler.seen.body == b"a" else handler.reply(500)
        self.click("#replay-all")
        self.confirm("Replay all dead letters of r?")
        self.wait_for_notice("still in the store")
        self.assertEqual(self.notices(), ["1 delivered, 2 failed again: the list shows the new errors (2 still in the store)"])
        self.wait_for_match("#letters td.error", "status 500")

    def test_a_slow_replay_shows_its_progress_and_then_its_result(self):
        permits = threading.Semaphore(0)
        self.open_with_letters(*range(12), batch_size=1)
        self.respond = lambda handler: permits.acquire(timeout=bridge.PATIENCE) and self.accept(handler)
        self.click("#replay-all")
        self.confirm("Replay all dead letters of r?")
        permits.release(5)
        self.wait_for_match("#progress", "^Replaying dead letters of r: 5 of 12 done")
        permits.release(7)
        self.wait_for_notice(r"^12 delivered \(0 still in the store\)$")
        self.wait_for_text("#progress, #last-replay", "Last replay: 12 delivered", "")

    def test_the_stall_of_a_replay_is_the_stall_of_its_route(self):
        self.open_with_letters("a")
        self.respond = lambda handler: handler.hang()
        self.click("[aria-label='Replay dead letter 1']")
        self.wait_for_match("#stall-text", r"^Its replay is stalled for .* \(response\)")
        self.assertEqual((self.texts("#health"), self.texts("#routes strong")), (["stalled"], ["r"]))
        self.assertNotIn("Idle", self.text("#limit"))
        self.browser.refresh()
        self.wait_for_match("#progress", "^Replaying dead letters of r: 0 done, 1 in flight · the output does not respond")

    def test_a_dead_letter_that_was_found_can_be_replayed(self):
        self.open_with_letters("needle", "hay")
        self.respond = self.accept
        self.find("needle")
        self.click("[aria-label='Open dead letter 1']")
        self.click("#replay-letter")
        self.wait_for_notice("^Dead letter 1 delivered")
        self.wait_for_text("dialog[open]:has(#notice) h2", "Search for needle")
        self.assertEqual(self.delivered, ["needle"])

    def test_a_replay_fails_again_until_the_payload_is_edited(self):
        self.open_pipeline()
        self.click("[aria-label='Replay dead letter 1']")
        self.wait_for_notice(r"^Dead letter 1 failed again: .*CHECK.* \(8 still in the store")
        self.open_letter(1)
        self.edit('{"customer":null}')
        self.click("#save-replay")
        self.wait_for_match("#letter-error", "NOT NULL")
        self.wait_for_notice("failed again: .*NOT NULL")
        self.assertEqual(self.texts("#original"), ['{"id":1,"customer":"Ann 1","total":-1}'])
        self.edit('{"id":1,"customer":"a/é"}')
        self.click("#save-replay")
        self.wait_for_notice(r"^Dead letter 1 delivered \(7 still in the store\)$")
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            self.assertEqual(database.execute("SELECT customer FROM orders WHERE id = 1").fetchall(), [("a/é",)])


class Edit(Case):
    def test_the_second_of_two_saves_is_refused_and_shows_the_first(self):
        self.open_with_letters("price 1")
        self.open_letter(1)
        self.edit("price 3")
        with self.other_window():
            self.open_unlocked()
            self.open_letter(1)
            self.edit("price 2")
            self.click("#save")
            self.wait_for_notice("^Saved.$")  # until then, closing the window would ask about the draft
        self.click("#save-replay")
        self.wait_for_notice("^Not saved: dead letter 1 was changed meanwhile")
        self.assertEqual((self.stored_payload(1), self.actions()), ("price 2", ["edit"]))
        self.assertEqual((self.texts("#payload:not([hidden])"), self.editor_text()), (["price 2"], "price 3"))
        self.click("#save")
        self.wait_for_notice("^Saved.$")
        self.assertEqual(self.stored_payload(1), "price 3")

    @contextlib.contextmanager
    def other_window(self):
        first = self.browser.current_window_handle
        self.browser.switch_to.new_window("window")
        try:
            yield
        finally:
            self.browser.close()
            self.browser.switch_to.window(first)

    def test_restoring_does_not_undo_an_edit_that_the_dialog_has_not_shown(self):
        self.open_with_letters("price 1")
        self.assertEqual(self.bridge("dlq", "edit", "1", "--payload", "price 2").returncode, 0)
        self.open_letter(1)
        self.assertEqual(self.bridge("dlq", "edit", "1", "--payload", "price 3").returncode, 0)
        self.click("#restore")
        self.wait_for_text("#payload", "price 3")
        self.wait_for_notice("^Not saved")
        self.click("#restore")
        self.wait_for_text("#payload", "price 1")

    def test_unsaved_text_outlives_escape_and_a_rotated_token_until_it_is_discarded(self):
        self.write("token", TOKEN + "-old")
        self.settings["admin"]["token"] = "${file:token}"
        self.serve({"r": route(self.append(["price 1"]), self.output)})
        self.open()
        self.unlock(TOKEN + "-old")
        self.open_letter(1)
        self.edit("price 2")
        self.press(Keys.ESCAPE)
        self.wait_for_text("dialog[open]")
        self.open_letter(1)
        self.assertEqual((self.is_shown("#editor"), self.editor_text()), (True, "price 2"))

        self.press(Keys.END, "5")
        self.write("new-token", TOKEN).rename(self.folder / "token")
        self.wait_for_notice("^Your unsaved edit of dead letter 1 is kept. Enter the token")
        self.unlock()
        self.wait_for_text("#letters td:nth-child(3)", "output · unsaved edit")
        self.open_letter(1)
        self.assertEqual(self.editor_text(), "price 25")

        self.assertTrue(self.asks_before_leaving())
        self.click("#cancel-edit")
        self.confirm("Discard your unsaved edit?")
        self.wait_for_text("#payload:not([hidden])", "price 1")
        self.assertFalse(self.asks_before_leaving())

    def asks_before_leaving(self):
        return not self.browser.execute_script("return dispatchEvent(new Event('beforeunload', {cancelable: true}))")

    def test_replaying_all_names_an_unsaved_edit_and_then_discards_it(self):
        self.open_with_letters("price 1", "other")
        self.respond = self.accept
        self.open_letter(1)
        self.edit("price 2")
        self.press(Keys.ESCAPE)
        self.wait_for_notice("^Your unsaved edit of dead letter 1 is kept")
        self.click("#replay-all")
        self.confirm("Replay all dead letters of r? You have not saved your edit of dead letter 1.")
        self.wait_for_notice(r"^2 delivered \(0 still in the store\)$")
        self.assertFalse(self.asks_before_leaving())


if __name__ == "__main__":
    bridge.main()
