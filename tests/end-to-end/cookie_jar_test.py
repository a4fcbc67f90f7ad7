"""cookie_jar in routes: what an answer sets is sent with later requests, also by another route with the same jar."""
import json

import bridge

SERVER = """
server:
  batch_size: 1
  input: {{memory: {{topic: {topic}}}}}
  output:
    fanout:
      - file: {{path: {topic}.jsonl, format: envelope}}
      - static: {{body: "answered", metadata: {metadata}}}
"""
CLIENT = """
client:
  batch_size: 1
  send_window: 1
  exit_on_empty: true
  input: {file: {path: in.jsonl, format: lines}}
  output:
    memory: {topic: shop, request_reply: true}
    steps: [JAR]
"""


class CookieJar(bridge.Case):
    def run_routes(self, text, count=3):
        (self.folder / "in.jsonl").write_text("".join(f'{{"n":{i}}}\n' for i in range(count)))
        self.write_routes(text)
        running = self.start("run", "--drain", "routes.yaml")
        self.assert_ended(running)
        for ledger in running.ledgers().values():
            self.assertEqual(ledger["received"], sum(ledger[name] for name in bridge.COUNTERS), ledger)
        return running

    def seen(self, topic):
        """Of each request that arrived, in order: its number, and its metadata without the ones that belong to the question."""
        out = []
        for line in (self.folder / f"{topic}.jsonl").read_text().splitlines():
            one = json.loads(line)
            payload = one["payload"]
            metadata = {k: v for k, v in one.get("metadata", {}).items() if k in ("cookie", "authorization", "s.cookie.sid", "s.value.x-token")}
            out.append(((json.loads(payload) if isinstance(payload, str) else payload)["n"], metadata))
        return out

    def test_an_answer_sets_the_cookies_of_later_requests(self):
        metadata = '{set-cookie: "sid=7; Path=/\\nold=1; Max-Age=0\\nno cookie", x-token: t1}'
        jar = "cookie_jar: {capture_metadata_keys: [x-token], inject_metadata: {authorization: x-token}, export_metadata_prefix: s.}"
        running = self.run_routes(SERVER.format(topic="shop", metadata=metadata) + CLIENT.replace("JAR", jar))
        later = {"cookie": "sid=7", "authorization": "t1", "s.cookie.sid": "7", "s.value.x-token": "t1"}
        self.assertEqual(self.seen("shop"), [(0, {}), (1, later), (2, later)])
        self.assertEqual(running.text.count("cookie_jar: a set-cookie value is ignored"), 1, running.text)
        self.assertNotIn("no cookie", running.text)

    def test_routes_with_one_scope_share_a_session(self):
        # What arrives at the first server goes on to the second client: its second message after the answer to the first one.
        first = SERVER.format(topic="sessions", metadata='{set-cookie: "sid=9"}')
        first = first.replace("      - static", "      - memory: {topic: after}\n      - static")
        second = SERVER.replace("server:", "second_server:").format(topic="shop", metadata="{}")
        login = CLIENT.replace("JAR", "cookie_jar: {shared_scope: s}").replace("topic: shop", "topic: sessions")
        orders = CLIENT.replace("JAR", "cookie_jar: {shared_scope: s}").replace("client:", "second_client:")
        text = first + second + login + orders.replace("{file: {path: in.jsonl, format: lines}}", "{memory: {topic: after}}")
        self.run_routes(text, count=2)
        self.assertEqual([metadata for _, metadata in self.seen("sessions")], [{}, {"cookie": "sid=9"}])
        self.assertEqual([n for n, _ in self.seen("shop")], [0, 1])
        self.assertEqual(self.seen("shop")[1][1], {"cookie": "sid=9"})

    def test_workers_of_a_route_have_one_jar(self):
        route = CLIENT.replace("JAR", "cookie_jar: {}").replace("client:\n", "client:\n  concurrency: 4\n")
        self.run_routes(SERVER.format(topic="shop", metadata='{set-cookie: "sid=5"}') + route, count=40)
        seen = self.seen("shop")
        self.assertEqual(sorted(n for n, _ in seen), list(range(40)))
        # Four at a time: all but the first of them came after an answer to one.
        self.assertGreaterEqual(len([1 for _, metadata in seen if metadata == {"cookie": "sid=5"}]), 36)

    def test_at_an_input_later_messages_get_what_earlier_ones_brought(self):
        lines = [{"message_id": f"0190163d-8694-739b-aea5-966c26f8ad9{i}", "payload": f'{{"n":{i}}}', "metadata": metadata}
                 for i, metadata in enumerate([{}, {"set-cookie": "a=1"}, {"cookie": "b=2"}, {}])]
        (self.folder / "messages.jsonl").write_text("".join(json.dumps(one) + "\n" for one in lines))
        self.run_routes("r:\n  input: {file: {path: messages.jsonl, format: envelope}, steps: [cookie_jar: {}]}\n  output: {file: {path: out.jsonl, format: envelope}}\n")
        self.assertEqual([metadata for _, metadata in self.seen("out")], [{}, {"cookie": "a=1"}, {"cookie": "b=2"}, {"cookie": "a=1; b=2"}])

    def test_wrong_settings_are_named_with_their_place(self):
        for what, said in [("{max_cookies: -1}", "37: routes.r.output.steps[0].cookie_jar.max_cookies: must be at least 0"),
                           ("{max_cookie: 1}", "24: routes.r.output.steps[0].cookie_jar.max_cookie: unknown key (did you mean \"max_cookies\"?)"),
                           ("{cookie_metadata_key: set-cookie}", "24: routes.r.output.steps[0].cookie_jar.cookie_metadata_key: must differ from set_cookie_metadata_key"),
                           ("{inject_metadata: {a: [1]}}", "45: routes.r.output.steps[0].cookie_jar.inject_metadata.a: takes one value, not a list")]:
            with self.subTest(what):
                self.write_routes(f"r:\n  input: {{file: {{path: in.jsonl}}}}\n  output:\n    file: {{path: out.jsonl, format: envelope}}\n    steps:\n      - cookie_jar: {what}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                self.assertIn("routes.yaml:7:" + said, done.stderr)


if __name__ == "__main__":
    bridge.main()
