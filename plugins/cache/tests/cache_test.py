"""The cache middleware, on local stores and on Redis."""

import random

import bridge
import databases
from routes import file, route
from stateful_steps import StepCase, compact, with_steps


def cache(**options):
    return {"cache": {"store": "values", "key": "${payload:k}"} | options}


class Cache(StepCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Redis())
        cls.plain = {"redis": {"url": cls.server.url(), "plain": True}}

    def test_the_last_target_is_added_to_each_reading(self):
        self.append(['{"zone":"a","target":22}', '{"zone":"a","temp":19}', '{"zone":"b","temp":19}'], "zones.jsonl")
        self.run_readme_example("cache")
        self.assertEqual(self.lines("readings.jsonl"), ['{"zone":"a","temp":19,"target":22}', '{"zone":"b","temp":19,"target":20}'])

    def test_a_value_expires_on_the_clock_of_a_route_test(self):
        write = {"set": {"when": "${expr:v != null}", "field": "v", "ttl": "1m", "forward": False}}
        read = {"get": {"into": "v", "default": 20}}
        messages = [{"payload": {"k": 1, "v": 22}}, {"payload": {"k": 1}, "at": "59s"}, {"payload": {"k": 1}, "at": "61s"}]
        sent = [{"payload": {"k": 1, "v": 22}}, {"payload": {"k": 1, "v": 20}}]
        for steps in ([cache(**write, **read)], [cache(**write), cache(**read)]):
            self.assert_route_test(steps, input=messages, expect={"sent": {"output": sent}})

    def test_each_message_sees_exactly_the_writes_before_it(self):
        generator = random.Random(1)
        messages, expected, model = [], [], {}
        for number in range(1500):
            message = {"k": generator.randrange(40)} | generator.choice([{}, {"v": str(number)}, {"v": [number]}, {"gone": True}])
            messages.append(message)
            expected.append(compact(message | {"old": model.get(message["k"])}))
            if len(message) > 1:
                model[message["k"]] = message.get("v")
        operations = {"get": {"into": "old"}, "set": {"when": "${expr:v != null}", "field": "v"}, "delete": {"when": "${payload:gone}"}}
        for store in ("memory://", "values", self.server.url(), self.plain):
            for side in ("input", "output"):
                with self.subTest(store=store, side=side):
                    step = cache(store=store, key=side + ":${payload:k}", **operations)
                    self.assertEqual(self.run_steps(messages, step, side=side, batch_size=64), expected)

    def test_routes_share_a_store_without_naming_a_table(self):
        writer = route(with_steps(self.append(['{"k":1,"v":5}'], "writes"), cache(set={})), file("written"))
        reader = route(with_steps(self.append([], "reads"), cache(get={"into": "$"})), file("out"))
        running = self.host(writer=writer, reader=reader)
        self.until(lambda: self.lines("written"))
        self.append(['{"k":1}'], "reads")
        self.until(self.lines)
        self.stop(running)
        self.assertEqual(self.lines(), ['{"k":1,"v":5}'])

    def test_plain_keys_are_shared_with_other_redis_clients(self):
        self.server.command("MSET", "json", '{"fee":\n1.10}', "text", 'a "b"', "digits", "007", "empty", "", "binary", b"\xff")
        self.server.command("HSET", "hash", "a", "b")
        messages = [{"k": key} for key in ("json", "hash", "text", "binary", "digits", "empty")]
        lines = self.run_steps(messages, cache(store=self.plain, get={"into": "k"}))
        self.assertEqual(lines, ['{"k":{"fee":1.10}}', r'{"k":"a \"b\""}', '{"k":"007"}', '{"k":""}'])
        self.assert_dead_letters("not a string", "not UTF-8")
        step = cache(store=self.plain, set={"value": "${payload:v}", "ttl": "${payload:hours}h"}, delete={"when": "${payload:gone}"})
        self.run_steps([{"k": "name", "v": "Ada", "hours": 2}, {"k": "text", "gone": True}], step)
        self.assertEqual(self.server.command("MGET", "name", "text"), [b"Ada", None])
        self.assertAlmostEqual(self.server.command("TTL", "name"), 7200, delta=600)
        self.run_steps([{"k": 1}], {"deduplication": {"store": self.plain, "key": "${payload:k}", "ttl": "9s"}}, code=1)
        self.assertIn("suits only `cache`", self.running.text)

    def test_the_route_waits_for_its_store_and_can_stop_meanwhile(self):
        step = cache(store=self.plain, set={})
        running = self.until_state(self.host(r=route(with_steps(self.append([]), step), file("out"))))
        with self.server.down():
            self.append(['{"k":"first"}'])
            self.until_state(running, "reconnecting")
            self.assertEqual(self.lines(), [])
        self.until(self.lines)
        self.assertEqual(self.server.command("GET", "first"), b'{"k":"first"}')
        with self.server.down():
            self.append(['{"k":"second"}'])
            self.until_state(running, "reconnecting")
            self.stop(running, code=1)
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["state"], ledger["delivered"], ledger["returned"]), ("stopped", 1, 1))

    def test_a_miss_follows_its_policy(self):
        for get, expected in (
            ({"default": {"a": [1, "2"]}}, ['{"k":1,"v":{"a":[1,"2"]}}']),
            ({"on_miss": "pass"}, ['{"k":1,"v":0}']),
            ({"on_miss": "filter"}, []),
            ({"on_miss": "fail"}, []),
        ):
            self.assertEqual(self.run_steps([{"k": 1, "v": 0}], cache(get={"into": "v"} | get)), expected)
        self.assert_dead_letters("no value for the key 1")
        self.assertEqual(self.counts(self.running), {"cache.misses": 1})

    def test_other_fields_keep_their_text_and_bad_messages_fail_alone(self):
        good = ["{ }", r'{"n":1e400,"a":{"x":[{},[ ]] , "s":"\u00e4"} }', '{"a":null}', '{"a":{"b":1,"b":{"c":2}}}']
        bad = ["text", '{"a":01}', "{},{}", "{}]", '{"a":tru}', '{"a":1,}', "[" * 1001 + "]" * 1001, '{"a":1}', "[]"]
        lines = self.run_steps(bad + good, cache(key="k", get={"into": "a.b", "default": 7}))
        kept = r'{"n":1e400,"a":{"x":[{},[ ]] , "s":"\u00e4","b":7} }'
        self.assertEqual(lines, ['{ "a":{"b":7}}', kept, '{"a":{"b":7}}', '{"a":{"b":1,"b":7}}'])
        self.assert_dead_letters(*["not valid JSON"] * 7, *["not an object"] * 2)
        messages = [{"v": 1}, {"k": "x" * 1025, "v": 1}, {"k": 1, "v": "x" * 2**20}, "text"]
        self.assertEqual(self.run_steps(messages, cache(set={"when": "${expr:v != null}"})), [])
        self.assert_dead_letters("${payload:k} has no value", "1025 bytes", "exceeds 1 MiB", "when: ")

    def test_an_error_in_a_condition_is_not_taken_for_false(self):
        step = cache(set={"when": "${expr:v == 0 ? null : 1 / (v - 1) > 0}"})
        self.assertEqual(self.run_steps([{"k": 1, "v": 0}, {"k": 1, "v": 1}], step), ['{"k":1,"v":0}'])
        self.assert_dead_letters("when: ")

    def test_large_values_are_read_in_slices(self):
        self.server.command("MSET", *(word for n in range(20) for word in (f"large{n}", chr(97 + n) * 10**6)))
        for side in ("input", "output"):
            lines = self.run_steps([{"k": f"large{n}"} for n in range(20)], cache(store=self.plain, get={"into": "$"}), side=side)
            self.assertEqual([(line[0], len(line)) for line in lines], [(chr(97 + n), 10**6) for n in range(20)])

    def test_a_value_goes_into_metadata_and_a_tombstone_deletes_it(self):
        messages = [{"payload": "a"}, {"payload": None}, {"payload": "b", "metadata": {"old": "forged"}}]
        sent = [{"metadata": {"old": old, "cache.found": old is not None}} for old in (None, "a", None)]
        self.assert_route_test([cache(key="k", get={"into_metadata": "old"}, set={})], input=messages, expect={"sent": {"output": sent}})

    def test_a_tombstone_deletes_despite_a_condition_on_fields(self):
        messages = [{"payload": payload} for payload in ({"a": 1}, None, {"a": 3})]
        sent = [{"metadata": {"old": old}} for old in (None, "1", None)]
        step = cache(key="k", get={"into_metadata": "old"}, set={"when": "${expr:a != null}", "field": "a"})
        self.assert_route_test([step], input=messages, expect={"sent": {"output": sent}})

    def test_a_replaced_payload_loses_its_content_type(self):
        messages = [{"payload": "<a/>", "metadata": {"Content-Type": "text/xml"}}]
        for value, content_type in (({"a": 1}, "application/json"), ("text", None)):
            sent = [{"payload": value, "metadata": {"Content-Type": content_type}}]
            self.assert_route_test([cache(key="k", get={"into": "$", "default": value})], input=messages, expect={"sent": {"output": sent}})

    def test_a_retried_message_keeps_its_value_and_does_not_undo_a_later_write(self):
        messages = [{"payload": {"v": 1}}, {"payload": {"v": 2}}, {"payload": {"v": 3}, "at": "1m"}]
        sent = [{"payload": text} for text in ('{"v":2,"old":1}', '{"v":1,"old":null}', '{"v":3,"old":2}')]
        mocks = {"output": [{"fail": "retryable", "times": 1}]}
        for side in ("input", "output"):
            step = cache(key="k", get={"into": "old"}, set={"field": "v"})
            self.assert_route_test([step], side, input=messages, mocks=mocks, expect={"sent": {"output": sent}})

    def test_a_condition_that_is_not_true_or_false_deletes_nothing(self):
        self.run_steps([{"k": "a", "v": 1}], cache(set={"field": "v"}))
        for condition in ("${payload:gone}", "${payload:gone} == 1"):
            self.assertEqual(self.run_steps([{"k": "a", "gone": 0}], cache(delete={"when": condition})), [])
            self.assert_dead_letters("neither true nor false")
        self.assertIn("has text after its token", self.running.text)
        self.assertEqual(self.run_steps([{"k": "a"}], cache(get={"into": "v"})), ['{"k":"a","v":1}'])

    def test_check_explains_wrong_options(self):
        self.assert_invalid(cache(), "needs `get`, `set` or `delete`")
        self.assert_invalid(cache(set={"when": "v > 1"}), "${expr:v > 1}")
        self.assert_invalid(cache(get={"into": "v"}, set=None), "set: has no value; write {}")
        self.assert_invalid(cache(set={"ttl": "60"}), "with the unit")
        self.assert_invalid(cache(get={"into": "a..b"}), "not a field path")
        self.assert_invalid(cache(get={"into": "a", "default": 1, "on_miss": "fail"}), "only with on_miss: default")


if __name__ == "__main__":
    bridge.main()
