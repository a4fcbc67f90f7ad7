"""The window middleware: its results, its clock, and crashes with real brokers and stores."""

import collections
import datetime
import decimal
import json
import random
import struct
from time import sleep

import bridge
import databases
import proxy
import servers
from routes import LONG, file, route
from stateful_steps import StepCase, compact, with_steps

EPOCH = 1_700_000_040  # a full minute
TEST_CLOCK = 1_767_225_600 - EPOCH  # where a route test starts


def window(**options):
    defaults = {"size": "1m", "time": "at", "fields": {"v": "collect(v)"}, "start_field": "", "partitions": 1, "store": "windows"}
    return {"window": {name: value for name, value in (defaults | options).items() if value is not None}}


def events(*seconds):
    return [compact({"at": EPOCH + second, "v": second}) for second in seconds]


def results(*windows):
    return [compact({"v": list(values)}) for values in windows]


class Results(StepCase):
    def test_count_and_average_for_each_sensor_and_minute(self):
        readings = [{"s": "a", "at": f"2026-03-01T10:{time}Z", "v": value} for time, value in (("00:05", 1), ("00:50", 3), ("01:10", 8))]
        self.append(map(compact, readings), "readings.jsonl")
        self.run_readme_example("window")
        expected = ['{"s":"a","start":"2026-03-01T10:00:00Z","n":2,"avg":2}', '{"s":"a","start":"2026-03-01T10:01:00Z","n":1,"avg":8}']
        self.assertEqual(self.lines("averages.jsonl"), expected)

    def test_functions_agree_with_python_across_restarts(self):
        generator = random.Random(2)
        messages, groups = [], collections.defaultdict(list)
        for number in range(3000):
            micros = (EPOCH + number // 5) * 10**6 + generator.randrange(30 * 10**6)
            zone = datetime.timezone(datetime.timedelta(minutes=generator.randrange(-700, 700)))
            date = datetime.datetime.fromtimestamp(0, zone) + datetime.timedelta(microseconds=micros)
            time = generator.choice([f'"{date.isoformat()}"', micros, micros * 1000, f"{micros}e-3", f'"{micros}e-6"'])
            value = decimal.Decimal(generator.randrange(-(10**17), 10**17)).scaleb(generator.randrange(-5, 2))
            key = generator.choice("aäb")
            messages.append(f'{{"g":{{"k":{json.dumps(key, ensure_ascii=number % 2)}}},"at":{time},"v":{value}}}')
            groups[micros // (60 * 10**6), key].append((micros, value))
        expected = []
        for (minute, key), members in sorted(groups.items()):
            values = [value for _, value in members]
            end = datetime.datetime.fromtimestamp(minute * 60 + 60, datetime.UTC).strftime("%FT%TZ")
            average = decimal.Context(28, decimal.ROUND_HALF_UP).divide(sum(values), len(values))
            numbers = {"count": len(values), "sum": sum(values), "avg": average, "min": min(values), "max": max(values)}
            expected.append({"k": key, "end": end, "first": min(members)[1], "last": max(members)[1], "collect": values} | numbers)
        fields = {name: f"{name}(v)" for name in ("count", "sum", "avg", "min", "max", "first", "last", "collect")}
        lines = []
        for first, on_drain in ((0, "keep"), (1000, "keep"), (2000, "close")):
            step = window(fields=fields, group_by=["g.k"], end_field="end", allowed_lateness="30s", on_drain=on_drain)
            lines += self.run_steps(messages[first : first + 1000], step, batch_size=20)
        self.assertEqual([json.loads(line, parse_float=decimal.Decimal) for line in lines], expected)

    def test_a_late_event_is_a_dead_letter_or_is_counted(self):
        messages = events(5, 69, 6, 70, 7)
        self.assertEqual(self.run_steps(messages, window(allowed_lateness="10s")), results([5, 6], [69, 70]))
        self.assert_dead_letters("the event of 2023-11-14T22:14:07Z is late")
        self.assertEqual(self.run_steps(messages, window(on_late="drop", store=None, in_memory=True)), results([5], [69, 70]))
        self.assertEqual((self.ledger()["discarded"], self.counts(self.running)), (2, {"window.late": 2, "window.results": 2}))

    def test_a_wrong_timestamp_makes_no_other_event_late(self):
        lines = self.run_steps(events(10**7, 1, 2, 10**10, 10**10, 3, 10**6, 4), window())
        self.assertEqual(lines, results([1, 2, 3, 4], [10**6], [10**7]))
        self.assert_dead_letters("max_future", "max_future")
        seconds = [TEST_CLOCK + offset for offset in (0, 1800, 1801, 1)]
        sent = [{"payload": payload} for payload in results(seconds[::3], seconds[1:3])]
        self.assert_route_test([window()], input=[{"payload": event} for event in events(*seconds)], expect={"sent": {"output": sent}})

    def test_a_drain_leaves_a_window_of_the_future_open(self):
        self.assertEqual(self.run_steps(events(1, int(datetime.datetime.now().timestamp()) - EPOCH + 3000), window()), results([1]))
        self.assertIn("have not begun yet", self.running.text)
        self.assertEqual(self.run_steps(events(61), window()), results([61]))

    def test_a_drain_keeps_a_stored_window_that_has_not_ended(self):
        options = {"size": "3650d", "fields": {"n": "count"}}
        now = int(datetime.datetime.now().timestamp()) - EPOCH
        self.assertEqual(self.run_steps(events(now, now, now), window(**options)), [])
        self.assertIn("set on_drain: close", self.running.text)
        self.assertEqual(self.run_steps(events(now, now), window(on_drain="close", **options)), ['{"n":5}'])

    def test_a_chained_window_waits_for_the_last_result_of_a_quiet_source(self):
        options = {"idle_timeout": "2s", "store": None, "in_memory": True}
        first = window(size="1s", fields={"n": "count"}, start_field="at", **options)
        second = window(size="5s", fields={"n": "sum(n)"}, **options)
        messages = [{"payload": {"at": (EPOCH + TEST_CLOCK) * 1000 + ms}, "at": f"{ms}ms"} for ms in range(0, 5000, 200)]
        self.assert_route_test([first, second], input=messages, expect={"sent": {"output": [{"payload": {"n": 25}}]}})

    def test_a_path_matches_a_key_with_dots(self):
        self.assertEqual(self.run_steps([{"at": EPOCH, "d.id": 7, "v": 1}], window(group_by=["d.id"])), ['{"id":7,"v":[1]}'])

    def test_a_response_after_a_window_is_refused(self):
        done = self.check(with_steps({"memory": {"topic": "t"}}, window()), {"response": {}})
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, "window.* does not accept replies")

    def test_padded_numbers_count_and_compact_dates_are_refused(self):
        messages = [{"at": EPOCH, "v": v} for v in ("007", "+5", ".5", " -01 ", "+-1", "")] + [{"at": "20260301"}, {"at": 202603011000}]
        self.assertEqual(self.run_steps(messages, window(fields={"v": "sum(v)"})), ['{"v":11.5}'])
        self.assert_dead_letters("not a number", "not a number", "looks like a date", "looks like a date")

    def test_a_bad_event_changes_no_field(self):
        messages = ["text", {"v": 1}, {"at": "2023-02-30T00:00:00Z"}, *({"at": EPOCH, "v": v} for v in ("1.10", "x", 10**37, None, 2))]
        step = window(fields={"n": "count", "sum": "sum(v)", "none": "min(w)"})
        self.assertEqual(self.run_steps(messages, step), ['{"n":3,"sum":3.10,"none":null}'])
        self.assert_dead_letters("not valid JSON", "at is missing", "at is not a valid", "v is not a number", "more than 38 digits")

    def test_a_field_that_no_event_has_is_reported(self):
        step = window(fields={"typo": "sum(vv)", "sum": "sum(v)", "errors": "count(error)"}, store=None, in_memory=True)
        for count in (1, 200):
            self.run_steps([{"at": EPOCH}, *events(*range(count))], step)
            self.assertEqual(self.running.text.count("no event has had a value"), 1)
            self.assertIn("fields.typo", self.running.text)
        self.assertEqual(self.bridge("run", f"{self.running.state}.json", "--drain", "--strict").returncode, 3)

    def test_a_reload_can_reorder_fields_and_is_rolled_back_for_another_size(self):
        source = self.append(events(1))
        fields = {"n": "count", "s": "sum(v)"}

        def route_with(**options):
            return route(with_steps(source, window(idle_timeout="0s", **options)), file("out"))

        running = self.host(r=route_with(fields=fields))
        self.until(lambda: self.status(running).get("delivered") == 1)
        for changed, code in ((route_with(fields=fields, size="2m"), 1), (route_with(fields=dict(reversed(fields.items()))), 0)):
            self.write(f"{running.state}.json", json.dumps({"routes": {"r": changed}}))
            done = self.bridge("reload", "--state-dir", running.state)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.append(events(2, 61))
        self.until(self.lines)
        self.stop(running)
        self.assertEqual(self.lines(), ['{"s":3,"n":2}'])

    def test_an_id_template_detects_the_repeats_of_a_file(self):
        self.run_steps(events(1, 2), window(id="${payload:v}", on_drain="keep"))
        self.assertEqual(self.run_steps([*events(2, 3), {"at": EPOCH, "v": ""}], window(id="${payload:v}")), results([1, 2, 3]))
        self.assert_dead_letters("id: ")

    def test_a_tiny_value_leaves_room_in_a_sum(self):
        values = (-1e-300, 20.5, 0.1 + 0.2 - 0.3, 10**9)
        lines = self.run_steps([{"at": EPOCH, "v": value} for value in values], window(fields={"n": "count", "sum": "sum(v)"}))
        self.assertEqual(lines, ['{"n":4,"sum":1000000020.5000000000000000555111512312}'])

    def test_a_time_of_arrival_is_not_late_after_a_drain(self):
        step = window(time=None, size="3650d", on_drain="close")
        self.assertEqual(self.run_steps(events(1), step), results([1]))
        self.assertEqual(self.run_steps(events(2), step), [])
        self.assert_dead_letters()
        self.assertIn("stay in the store", self.running.text)

    def test_an_event_that_the_clock_made_late_names_the_option(self):
        source = with_steps(self.append(events(1)), window(size="10ms", idle_timeout="10ms"))
        self.running = self.host(r=route(source, file("out")))
        self.until(self.lines)
        self.append(events(0))
        self.until(lambda: self.status(self.running).get("dead_lettered"))
        self.stop(self.running)
        self.assert_dead_letters("see idle_timeout")

    def test_a_full_table_refuses_new_groups_until_a_window_closes(self):
        lines = self.run_steps(events(0, 1, 2, 3, 4, 60), window(key="${payload:v}", fields={"n": "count"}, max_bytes=1024))
        self.assertEqual([json.loads(line)["key"] for line in lines], ["0", "1", "2", "3", "60"])
        self.assert_dead_letters("max_bytes")

    def test_the_clock_closes_the_windows_of_a_silent_source(self):
        messages = [{"payload": event, "id": event} for event in events(5, 5, 610)]
        sent = [{"payload": {"v": [5]}, "at_ms": 0}, {"payload": {"v": [610]}, "at_ms": 350_000}]
        expect = {"sent": {"output": sent}, "settled": ["delivered", "duplicate", "delivered"]}
        self.assert_route_test([window(size="10m")], input=messages, expect=expect)
        messages = [{"payload": "text", "at": at} for at in ("1s", "59s", "61s")]
        sent = [{"payload": {"n": 2}, "at_ms": 60_000}, {"payload": {"n": 1}, "at_ms": 120_000}]
        self.assert_route_test([window(time=None, fields={"n": "count"})], input=messages, expect={"sent": {"output": sent}})

    def test_a_result_is_retried_and_a_rejected_one_is_kept(self):
        mocks = {"output": [{"fail": "retryable", "times": 3}]}
        expect = {"sent": {"output": [{"payload": {"v": [1]}}]}}
        self.assert_route_test([window()], input=[{"payload": events(1)[0]}], mocks=mocks, expect=expect)
        rejecting = {"filter": "1 / (v[0] - 1) > 0"}
        self.assertEqual(self.run_steps(events(1, 61), window(on_rejected="drop", store="other"), rejecting), results([61]))
        self.assertEqual(self.counts(self.running)["window.results_discarded"], 1)
        self.assertEqual(self.run_steps(events(1), window(), rejecting, code=1), [])
        self.assertIn("it stays in the store", self.running.text)
        self.run_steps([], window(size="2m"), code=1)
        self.assertIn("unfinished windows with another `size`", self.running.text)
        self.assertEqual(self.run_steps([], window()), results([1]))
        self.assertEqual(self.run_steps(events(600), window(size="2m")), results([600]))

    def test_a_stop_and_a_replay_leave_windows_open(self):
        source = with_steps(self.append(events(1, 61, 2)), window(idle_timeout="0s"))
        running = self.host(r=route(source, file("out")))
        self.until(lambda: self.lines() and self.status(running).get("dead_lettered"))
        done = self.bridge("dlq", "replay", "1", "--state-dir", running.state)
        self.assertIn("only writer of its windows", done.stdout + done.stderr)
        self.stop(running)
        done = self.bridge("dlq", "replay", "1", f"{running.state}.json", "--state-dir", running.state)
        self.assertEqual([letter["attempts"] for letter in self.dead_letters(running)], [2], done.stderr)
        self.assertEqual(self.lines(), results([1]))
        self.assertEqual(self.run_steps(events(62), window()), results([61, 62]))

    def test_results_pass_steps_that_hold_messages(self):
        hourly = window(size="1h", time="${metadata:window.start}", fields={"v": "collect(v)"})
        unique = {"deduplication": {"store": "memory://", "key": "${message:id}", "ttl": "10m"}}
        lines = self.run_steps(events(1, 2, 61, 3600), window(), unique, hourly, batch_size=1)
        self.assertEqual(lines, results([[1, 2], [61]], [[3600]]))

    def test_a_full_store_leaves_events_at_their_source(self):
        source = self.append([compact({"at": EPOCH, "v": "x" * 3 * 10**6})])
        running = self.host(r=route(with_steps(source, window(store="windows?max_bytes=1MiB")), file("out")))
        self.assertTrue(running.wait_for("max_bytes"), running.text)
        self.stop(running, code=1)
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["state"], ledger["returned"]), ("stopped", 1))
        self.drain(with_steps(source, window()), file("out"))
        self.assertEqual([len(line) for line in self.lines()], [3 * 10**6 + len('{"v":[""]}')])

    def test_check_states_the_guarantee(self):
        spool = {"dir_spool": {"path": "spool"}}
        for source, step, guarantee in (
            (spool, window(), "effectively once"),
            (spool, window(), "among the last 100000 ids"),
            (file("in"), window(), "at least once"),
            (spool, window(store=None, in_memory=True), "at most once"),
        ):
            self.assertIn(guarantee, self.check(with_steps(source, step), None).stdout)
        self.assert_invalid(window(store=None), "needs a `store`")
        self.assert_invalid(window(store="memory://"), "loses the windows at a restart")

    def test_check_explains_wrong_options(self):
        self.assert_invalid(window(size="0s"), "must be at least 1ms")
        self.assert_invalid(window(fields={"m": "median(v)"}), "not one of count")
        self.assert_invalid(window(fields={"m": "sum(a * b)"}), "transform step")
        self.assert_invalid(window(group_by=["v"]), 'two fields named "v"')
        self.assert_invalid(window(key="s"), "group_by: [s]")


class Silence(StepCase):
    def filtered(self, source):
        steps = [{"limiter": {"messages_per_second": 100}}, {"filter": "v > 0"}, window(idle_timeout="1s", store=None, in_memory=True)]
        return self.host(r=route(source, file("out"), steps=steps))

    def test_an_outage_makes_no_event_late(self):
        server = self.enterContext(servers.Nats())
        _, target = self.prepare(server=server)
        link = self.enterContext(proxy.Proxy())
        link.target = server.port
        source = server.input(self.name, url=server.url(port=link.port))
        running = self.host(r=route(with_steps(source, window(idle_timeout="4s")), file("out"), reconnect_interval="500ms"))
        self.send(events(59.1, 59.2), target)
        self.until(lambda: self.status(running).get("delivered") == 2)
        link.target = servers.free_port()
        link.cut()
        sleep(5)  # the length of the outage
        self.send(events(59.5), target)
        link.target = server.port
        self.until(self.lines)
        self.assertEqual(self.lines(), results([59.1, 59.2, 59.5]))

    def test_a_filtered_backlog_makes_no_event_late(self):
        backlog = events(59, 59.1, *[0] * 300, 59.5)
        server = self.enterContext(servers.Nats())
        self.send(backlog, server.output(self.name))
        for source in (self.append(backlog), server.input(self.name, ack_wait="1m")):
            self.write("out", "")
            running = self.filtered(source)
            self.until(self.lines)
            self.stop(running)
            self.assertEqual(self.lines(), results([59, 59.1, 59.5]))

    def test_live_messages_that_are_filtered_keep_no_window_open(self):
        self.filtered(self.append(events(59, 59.1)))
        self.until(lambda: self.append(events(0)) and self.lines())
        self.assertEqual(self.lines(), results([59, 59.1]))


class Crashes(StepCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())
        cls.redis = cls.enterClassContext(databases.Redis())

    def link_to(self, server):
        link = self.enterContext(proxy.Proxy())
        link.target = server.port
        return link

    def redis_store(self, port=None):
        return {"redis": {"url": self.redis.url(port=port), "table": self.name}}

    def source(self, step, port=None):
        return with_steps(self.server.input(self.name, max_in_flight=5, url=self.server.url(port=port)), step)

    def test_kills_lose_nothing_and_count_nothing_twice(self):
        kills = 100 if LONG else 6
        count = kills * 300
        self.send(events(*range(count)), self.server.output(self.name))
        source, target = self.source(window(idle_timeout="0s")), file("out", format="envelope_json")
        for _ in range(kills):
            wanted = min(len(self.lines()) + 1, count // 60 - 1)
            running = self.host(r=route(source, target, require=["ordered"]))
            self.until(lambda wanted=wanted: len(self.lines()) >= wanted)
            running.close()
        self.drain(source, target, require=["ordered"])
        distinct = [json.loads(line) for line in dict.fromkeys(self.lines())]
        self.assertEqual([result["payload"]["v"] for result in distinct], [list(range(n, n + 60)) for n in range(0, count, 60)])
        self.assertEqual(len({result["message_id"] for result in distinct}), len(distinct))

    def test_a_kill_before_any_acknowledgement_repeats_only_the_result_and_its_id(self):
        self.send(events(1, 2, 61), self.server.output(self.name))
        link = self.link_to(self.server)
        link.rewrite = lambda data: data.replace(b"PUB $JS.ACK", b"PUB dropped")
        step = window(idle_timeout="0s", store=self.redis_store())
        stalled = with_steps(file("stalled"), {"delay": {"delay": "10m"}})
        target = file("out", format="envelope_json")
        running = self.host(r=route(self.source(step, link.port), {"fanout": [target, stalled]}))
        self.until(self.lines)
        running.close()
        self.running = self.drain(self.source(step), target, require=["ordered"])
        self.assertEqual([json.loads(line)["payload"]["v"] for line in self.lines()], [[1, 2], [1, 2], [61]])
        self.assertEqual(self.lines()[0], self.lines()[1])
        self.assertEqual(self.ledger()["duplicate"], 3)

    def test_a_lost_response_of_the_store_is_not_taken_for_another_writer(self):
        link = self.link_to(self.redis)
        pieces = []

        def cut_after_first_write(data):
            if pieces or b"mqb.window.1" in data:
                pieces.append(data)
            if len(pieces) == 2:
                link.cut()
            return data

        link.rewrite = cut_after_first_write
        self.assertEqual(self.run_steps(events(1, 2), window(store=self.redis_store(link.port))), results([1, 2]))
        self.assertEqual(link.accepted, 2)

    def test_version_1_of_the_stored_format_opens(self):
        def encode(*values):
            return b"".join(struct.pack("<q", v) if isinstance(v, int) else struct.pack("<q", len(v)) + v for v in values)

        part = b"L" + encode(b"60000 1(v) 7(v)") + b"C" + encode(EPOCH * 1000) + b"I" + encode(9)
        tail = b"W" + encode(EPOCH * 1000, b"", 2) + encode(1, b"1.5", 0, 0, 0, b"") + encode(1, b"0", 0, 0, 0, b"1.5")
        for key, value in (("head", b"mqb.window.1" + encode(7, 1, tail)), ("part/7/1000000000", part)):
            self.redis.command("SET", f"{self.name}:window/{key}", b"%016x" % 1 + value)
        step = window(store=self.redis_store(), fields={"sum": "sum(v)", "all": "collect(v)"})
        self.assertEqual(self.run_steps(events(2), step), ['{"sum":3.5,"all":[1.5,2]}'])

    def test_an_outdated_writer_acknowledges_nothing(self):
        step = window(store=self.redis_store(), on_drain="keep", idle_timeout="0s")
        source = with_steps(self.append(events(1), "first"), step)
        running = self.host(r=route(source, file("unused")))
        self.until(lambda: self.status(running).get("delivered") == 1)
        self.run_steps(events(2), step)
        self.append(events(3), "first")
        self.assertTrue(running.wait_for("another writer"), running.text)
        running.process.terminate()
        running.end()
        self.drain(source, file("unused"))
        self.assertEqual(self.run_steps([], window(store=self.redis_store())), results([1, 2, 3]))

    def test_a_large_state_is_restored_and_a_long_run_is_compacted(self):
        values = [str(n) * 600_000 for n in range(9)]
        store = self.redis_store()
        self.run_steps([{"at": EPOCH, "v": value} for value in values], window(store=store, on_drain="keep"))
        self.assertTrue(self.run_steps([], window(store=store)) == results(values))
        messages = [{"at": EPOCH + 60, "v": "x" * 50_000}] * 100
        self.run_steps(messages, window(store=store, fields={"v": "last(v)"}, on_drain="keep"), batch_size=1)
        parts = self.redis.command("KEYS", f"{self.name}:window/part/*")
        self.assertLess(sum(self.redis.command("STRLEN", part) for part in parts), 1_500_000)
        self.redis.command("DEL", parts[0])
        self.run_steps([], window(store=store), code=1)
        self.assertIn("the stored windows are damaged", self.running.text)


class Partitions(StepCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka.shared())

    def produce(self, partition, *seconds):
        self.send(events(*seconds), self.server.output(self.name, partitions=2, partition=str(partition)))

    def test_the_slowest_partition_sets_the_pace_until_it_is_silent(self):
        self.produce(0, 1, 61, 121, 181)
        step = window(partitions=2, partition_timeout="1h", idle_timeout="0s")
        running = self.host(r=route(with_steps(self.server.input(self.name), step), file("out")))
        self.until(lambda: self.status(running).get("delivered") == 4)
        self.produce(1, 2, 62)
        self.until(self.lines)
        self.stop(running)
        self.assertEqual(self.lines(), results([1, 2]))
        self.produce(0, 182, 183)
        step = window(partitions=2, partition_timeout="100ms", idle_timeout="0s")
        running = self.host(r=route(with_steps(self.server.input(self.name), step), file("out")))
        self.until(lambda: len(self.lines()) >= 3)
        self.stop(running)
        self.assertEqual(self.lines(), results([1, 2], [61, 62], [121]))


if __name__ == "__main__":
    bridge.main()
