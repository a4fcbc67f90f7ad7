"""A caller that has gone takes no message from a reader, and its own message is still delivered."""

import http.client

import bridge
import routes
import servers
from routes import file, route


class Http(routes.Case):
    def serve(self, output, others=None, **options):
        self.port = servers.free_port()
        listener = route({"http": {"url": f"127.0.0.1:{self.port}"}}, output, **options)
        self.running = self.until_state(self.host(r=listener, **(others or {})))
        self.requests = 0

    def until_counted(self, counter, count):
        self.until(lambda: self.status(self.running)[counter] == count)

    def request(self):
        caller = http.client.HTTPConnection("127.0.0.1", self.port, timeout=bridge.PATIENCE)
        self.addCleanup(caller.close)
        caller.request("POST", "/", b"request")
        self.requests += 1
        self.until_counted("received", self.requests)
        return caller

    def assert_only_waiting_callers_get_messages(self):
        reading, queued, waiting = self.request(), self.request(), self.request()
        queued.close()
        reading.close()
        self.until_counted("discarded", 2)
        self.append(["first", "second"])
        self.assertEqual(waiting.getresponse().read(), b"first")
        self.assertEqual(self.request().getresponse().read(), b"second")
        self.stop(self.running)

    def test_a_reader_reads_nothing_for_callers_that_have_gone(self):
        self.serve({"reader": self.append([])})
        self.assert_only_waiting_callers_get_messages()

    def test_so_does_a_nested_reader_behind_workers(self):
        self.serve({"fanout": [{"reader": self.append([])}], "steps": [{"retry": {}}]}, concurrency=2)
        self.assert_only_waiting_callers_get_messages()

    def test_a_caller_can_go_before_its_request_is_sent(self):
        self.serve({"reader": self.append([])}, send_window=1)
        waiting = self.request()
        self.request().close()
        waiting.close()
        self.until_counted("discarded", 2)
        self.append(["first"])
        self.assertEqual(self.request().getresponse().read(), b"first")

    def test_other_outputs_get_the_request_and_a_message_already_read_is_dead_lettered(self):
        stocked, empty = {"reader": self.append(["precious"])}, {"reader": self.append([], "empty")}
        self.serve({"fanout": [stocked, empty, self.scripted({"delay_ms": 500})]})
        caller = self.request()
        position = self.folder / "in.g.offset"
        self.until(lambda: position.exists() and int(position.read_text()) > 0)
        caller.close()
        self.until_counted("dead_lettered", 1)
        self.stop(self.running)
        (letter,) = self.dead_letters(self.running)
        self.assertEqual(letter["endpoint"], "reply")
        self.assertIn("precious", self.bridge("dlq", "show", str(letter["id"]), "--state-dir", self.running.state).stdout)
        self.assertEqual(self.counts(self.running)["replies_undeliverable"], 1)
        self.assertIn("answered 1", "".join(self.lines("script.log")))
        replay = self.bridge("dlq", "replay", "1", f"{self.running.state}.json", "--state-dir", self.running.state)
        self.assertIn("it is a reply whose caller had gone", replay.stdout + replay.stderr)
        self.assertEqual(self.dead_letters(self.running), [letter])

    def test_the_checkpoint_of_a_reader_can_be_reset(self):
        self.serve({"reader": self.append(["first", "second"])})
        self.assertEqual(self.request().getresponse().read(), b"first")
        self.stop(self.running)
        done = self.bridge("checkpoint", "reset", "r", f"{self.running.state}.json", "--state-dir", self.running.state)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.serve({"reader": self.append([])})
        self.assertEqual(self.request().getresponse().read(), b"first")

    def serve_chain(self, **options):
        def ask(topic):
            return {"memory": {"topic": topic, "request_reply": True, "request_timeout": "10m"}}

        relay = route({"memory": {"topic": "relay"}}, ask("pull"))
        pull = route({"memory": {"topic": "pull"}}, {"reader": self.append([])})
        self.serve(ask("relay"), {"relay": relay, "pull": pull}, **options)

    def assert_nothing_was_taken(self):
        self.until_counted("in_flight", 0)
        self.append(["first"])
        self.assertEqual(self.request().getresponse().read(), b"first")
        self.assertEqual(self.dead_letters(self.running), [])

    def test_a_departure_travels_along_chained_routes(self):
        self.serve_chain(send_window=1)
        sent, unsent = self.request(), self.request()
        unsent.close()
        sent.close()
        self.assert_nothing_was_taken()

    def test_a_departure_reaches_a_request_that_waits_in_a_channel(self):
        self.serve_chain()
        self.assertEqual(self.bridge("pause", "pull", "--state-dir", self.running.state).returncode, 0)
        self.request().close()
        self.bridge("resume", "pull", "--state-dir", self.running.state)
        self.assert_nothing_was_taken()


class Memory(routes.Case):
    def test_a_request_that_has_timed_out_takes_no_message(self):
        def asking(name, timeout):
            pulls = {"memory": {"topic": "pulls", "request_reply": True, "request_timeout": timeout}}
            return route(self.append([], name), {"request": {"to": pulls, "forward_to": file(name + ".out")}}, max_deliveries=1)

        pull = route({"memory": {"topic": "pulls"}}, {"reader": self.append([])})
        running = self.until_state(self.host(r=pull, hasty=asking("hasty", "1s"), patient=asking("patient", "10m")))
        self.append(["request"], "hasty")
        self.until(lambda: self.status(running)["discarded"] == 1)
        self.append(["first"])
        self.append(["request"], "patient")
        self.until(lambda: self.lines("patient.out"))
        self.assertEqual(self.lines("patient.out"), ["first"])


if __name__ == "__main__":
    bridge.main()
