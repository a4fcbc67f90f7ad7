"""The live page with a real broker, coordinator, state server and mirror."""

import contextlib
import json
import sqlite3

import bridge
import deployment
import live_page
import operations
import servers
from operations import AUTHORIZED, copying
from routes import file, route


class Broker(live_page.Case):
    def test_a_broker_that_goes_down_needs_attention_until_it_is_back(self):
        broker = self.enterContext(servers.Nats())
        self.send(["a", "b"], broker.output("events"))
        source = {"nats": {"url": broker.url(), "stream": "events", "subject": "events.all", "group": "page"}}
        self.serve({"other": copying(target="other"), "r": route(source, file("out"), reconnect_interval="100ms")})
        self.open("#route=r")
        self.wait_for_text("[data-path='input'] .counts span", "2 passed")
        self.assertRegex(self.text("[aria-selected=true] .path"), "^nats → file")
        self.wait_for_text("#plots figure:nth-child(2) figcaption span", " 0")  # the lag
        with broker.down():
            self.wait_for_text("#attention", "1 of 2 routes needs attention")
            self.wait_for_text("#routes li:first-child > :is(strong, .state)", "r", "disconnected")
            self.wait_for_match("#cause", "^a connection is down: .")
            self.assertNotIn("may quote", self.text("#route"))
        self.wait_for_text("#attention", "No route needs attention")


class Deployment(live_page.Case, deployment.Case):
    def open_host(self, host):
        self.port = host.port
        self.until(host.routes)
        self.open_unlocked()

    def test_a_standby_needs_no_attention_and_takes_over(self):
        self.use_etcd(lease_seconds=120)
        definitions = {"r": route(file("in", resume=False), None, exclusive=True)}
        holder = self.add_host("a", definitions)
        self.until(lambda: holder.status().get("state") == "running")
        self.open_host(self.add_host("b", definitions))
        self.wait_for_text("#health, #state", "standby", "standby")
        self.assertEqual(self.texts("#attention"), ["No route needs attention"])
        self.assertIn("exclusive", self.text("#since"))
        self.assertFalse(self.browser.find_element("id", "pause").is_enabled())
        holder.process.terminate()
        self.wait_for_text("#state", "running")
        self.assertTrue(self.browser.find_element("id", "pause").is_enabled())

    def test_dead_letters_on_a_state_server_are_edited_safely_and_replayed_on_another_host(self):
        output = self.http_output(lambda handler: handler.reply(200 if handler.seen.body == b"price 3" else 400))
        first = self.add_host("a", {"r": route(self.append(["price 1"], "orders"), output)})
        self.until(lambda: first.status().get("dead_lettered") == 1)
        self.open_host(self.add_host("b", {"r": route({"memory": {"topic": "none"}}, output)}))
        self.wait_for_text("#letters .message", "price 1")
        self.open_letter(1)
        self.edit("price 3")
        self.assertEqual(operations.fetch(first.port, "/api/edit?id=1", AUTHORIZED, "POST", "price 2").status, 200)
        self.click("#save-replay")
        self.wait_for_notice("^Not saved: dead letter 1 was changed meanwhile")
        self.assertEqual(json.loads(self.get("/api/letter?id=1", AUTHORIZED).text)["payload"], "price 2")
        self.click("#save-replay")
        self.wait_for_notice("^Dead letter 1 delivered")
        self.wait_for_text("#letter-count", "0 stored")
        with self.postgres.down():
            self.wait_for_text("#letter-count", "the store cannot be read")

    def test_the_tables_of_a_mirror_are_counted_and_one_that_is_set_aside_needs_attention(self):
        del self.settings["state"]
        for table in "ab":
            self.postgres.sql(f"CREATE TABLE {table} (id INT PRIMARY KEY, n INT)", f"INSERT INTO {table} VALUES (1, 0)")
        with contextlib.closing(sqlite3.connect(self.folder / "copy.db")) as copy:
            copy.execute("CREATE TABLE a (id INTEGER PRIMARY KEY, n INTEGER CHECK (n < 5))")
        source = {"postgres_cdc": {"url": self.postgres.url(), "tables": ["a", "b"]}}
        target = {"sqlx": {"url": "sqlite://copy.db", "table": "${metadata:cdc.table}", "mirror": True, "create": True}}
        self.serve({"r": {"input": source, "output": target}})
        self.open()
        self.wait_for_text("#tables", "Tables: 2 in step")
        self.postgres.sql("INSERT INTO a VALUES (2, 9)")
        self.wait_for_match("#tables", r"^Tables: 1 set aside, 1 in step\npublic\.a is set aside$")
        self.wait_for_text("#attention, #health", "1 of 1 route needs attention", "out of step")
        self.unlock()
        self.wait_for_match("#tables", r"public\.a is set aside: .*CHECK")


if __name__ == "__main__":
    bridge.main()
