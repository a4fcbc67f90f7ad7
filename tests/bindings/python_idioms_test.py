"""asyncio, iteration and standard types in the Python package. packages_test.py installs it and runs this file."""

import asyncio
import datetime
import decimal
import os
import signal
import subprocess
import sys
import types
import unittest
import unittest.mock

import mqbridge
from mqbridge import Consumer, Message, Publisher, Route
from python_cases_test import PATIENCE, Case, Source

EXIT_WITH_A_STOPPED_LOOP = """
import asyncio, atexit, mqbridge
mqbridge.configure(state_dir="child-state")
atexit.register(lambda: print(route.status()["cause"]))
entered = asyncio.Event()
async def handler(_):
    entered.set()
    await asyncio.Event().wait()
route = mqbridge.Route.from_config({"input": {"static": "a"}, "output": {"null": {}}}).with_handler(handler)
loop = asyncio.new_event_loop()
loop.run_until_complete(route.start_async())
loop.run_until_complete(entered.wait())
"""
INTERRUPTED_SEND = """
import asyncio, mqbridge, os, signal, socket, threading
mqbridge.configure(state_dir="child-state")
signal.signal(signal.SIGINT, signal.default_int_handler)
closed_port = socket.socket()
closed_port.bind(("127.0.0.1", 0))
output = {"nats": {"url": f"nats://127.0.0.1:{closed_port.getsockname()[1]}", "subject": "a", "jetstream": False}}
publisher = mqbridge.Publisher.from_config(output, timeout_ms=600_000)
async def send():
    async with publisher:
        await publisher.send_async("a")
threading.Timer(0.5, os.kill, [os.getpid(), signal.SIGINT]).start()
"""


def run(coroutine):
    return asyncio.run(asyncio.wait_for(coroutine, PATIENCE))


class Handlers(Case):
    def test_async_handlers_run_in_order_on_the_callers_loop(self):
        loops = set()

        async def handler(message):
            loops.add(asyncio.get_running_loop())
            await asyncio.sleep(0)
            return 6 // message.json()

        async def main():
            with self.assertRaises(mqbridge.IncompleteError):
                await self.route([1, 0, 2, 3]).with_handler(handler).run_async()
            self.assertEqual(loops, {asyncio.get_running_loop()})

        run(main())
        self.assertEqual(self.sink.texts(), ["6", "3", "2"])
        self.assertIn("ZeroDivisionError", str(self.dead_letters()))

    def test_a_blocking_run_takes_an_async_batch_handler(self):
        async def handler(messages):
            return await asyncio.gather(*(asyncio.sleep(0, message.text().upper()) for message in messages))

        self.route("abcd").with_batch_handler(handler).run()
        self.assertEqual(self.sink.texts(), list("ABCD"))

    def test_a_late_handler_is_cancelled(self):
        ended = []

        async def handler(message):
            try:
                await asyncio.sleep(10 * PATIENCE)
            finally:
                ended.append(message.text())

        route = self.route("a").with_handler(handler)
        route.handler_timeout = 0.3
        self.assertRaises(mqbridge.IncompleteError, route.run)
        self.until(lambda: ended == ["a"])
        self.assertIn("has not returned", str(self.dead_letters()))

    def test_a_cancelled_run_finishes_what_is_in_flight(self):
        async def main():
            async def handler(message):
                task.cancel()
                return await asyncio.sleep(0.05, message)

            task = asyncio.create_task(self.route("a").with_handler(handler).run_async())
            with self.assertRaises(asyncio.CancelledError):
                await task

        run(main())
        self.assertEqual((self.sink.texts(), self.source.commits), (["a"], ["ack"]))

    def test_the_end_of_the_loop_leaves_messages_at_the_source(self):
        route = self.route("ab", max_deliveries=1)
        entered = asyncio.Event()

        async def handler(_):
            entered.set()
            await asyncio.sleep(PATIENCE)

        async def main():
            await route.with_handler(handler).start_async()
            self.assertRaisesRegex(mqbridge.BridgeError, "join_async", route.join)
            await entered.wait()

        run(main())
        self.assertRaisesRegex(mqbridge.BridgeError, "event loop has ended", route.join)
        self.assertEqual((self.source.commits, route.status()["dead_lettered"]), (["nack", "nack"], 0))

    def test_an_exit_does_not_wait_for_a_handler_on_a_stopped_loop(self):
        cause = subprocess.check_output([sys.executable, "-c", EXIT_WITH_A_STOPPED_LOOP], text=True, timeout=PATIENCE)
        self.assertIn("event loop has ended", cause)

    def test_dates_and_decimals_are_written_exactly(self):
        result = {"at": datetime.datetime(2024, 1, 2, tzinfo=datetime.UTC), "sum": [decimal.Decimal("12345678901234567890.10")]}
        self.route("a").with_handler(lambda _: result).run()
        self.assertEqual(self.sink.texts(), ['{"at":"2024-01-02T00:00:00+00:00","sum":[12345678901234567890.10]}'])
        self.assertRaises(ValueError, Message.from_json, decimal.Decimal("NaN"))


class Endpoints(Case):
    def test_a_cancelled_poll_loses_nothing(self):
        async def main():
            queue = {"memory": {"topic": "cancelled", "ack": False}}
            async with Publisher.from_config(queue) as publisher, Consumer.from_config(queue) as consumer:
                await publisher.send_batch_async(list("abcd"))
                poll = asyncio.create_task(consumer.poll_async())
                await asyncio.sleep(0)
                self.assertTrue(poll.cancel())
                await consumer.commit_async()
                batches = await asyncio.gather(consumer.poll_async(1), consumer.poll_async(1))
                seen = sorted(message.text() for batch in batches for message in batch)
                async for message in consumer:
                    seen.append(message.text())
                    await consumer.commit_async()
                    if len(seen) == 4:
                        closing = asyncio.create_task(consumer.close_async())
                await closing
                self.assertEqual(seen, list("abcd"))

        run(main())

    @unittest.skipUnless(os.path.exists(os.environ.get("MQB_PLUGIN_PATH", "") + "/libmqb_nats.so"), "needs the nats plugin")
    def test_ctrl_c_does_not_wait_for_the_timeout_of_a_send(self):
        for call in ("with publisher: publisher.send('a')", "asyncio.run(send())"):
            command = [sys.executable, "-c", INTERRUPTED_SEND + call]
            done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, -signal.SIGINT, done.stderr)

    def test_an_iterator_continues_after_a_timeout(self):
        async def main():
            queue = {"memory": {"topic": "late", "ack": False}}
            async with Publisher.from_config(queue) as publisher, Consumer.from_config(queue) as consumer:
                messages, batches = aiter(consumer), consumer.batches_async()
                for iterator in (messages, batches):
                    with self.assertRaises(TimeoutError):
                        await asyncio.wait_for(anext(iterator), 0.05)
                await publisher.send_batch_async(["a", "b"])
                self.assertEqual([message.text() for message in (await anext(messages), *await anext(batches))], ["a", "b"])

        run(main())

    def test_cancelled_polls_keep_the_order(self):
        async def main():
            async with Consumer.from_config(self.register("source", Source(range(30)))) as consumer:
                for expected in range(30):
                    poll = asyncio.create_task(consumer.poll_async(3))
                    await asyncio.sleep(0)
                    poll.cancel()
                    self.assertEqual([message.json() for message in await consumer.poll_async(1)], [expected])
                    await consumer.commit_async()

        run(main())

    def test_a_commit_in_a_loop_covers_only_what_it_has_seen(self):
        source = Source("abcd")
        self.register("source", source)
        with Consumer.from_config({"custom": {"name": "source", "config": {}}}, until_empty=True) as consumer:
            seen = []
            for message in consumer:
                seen.append(message.text())
                consumer.commit()
                self.assertLessEqual(len(source.commits), len(seen))
        self.assertEqual((seen, source.commits), (list("abcd"), ["ack"] * 4))

    def test_an_input_without_commit_is_at_most_once(self):
        source = types.SimpleNamespace(receive_batch=Source("a").receive_batch)
        with self.assertLogs("mqbridge", "WARNING") as log:
            self.route([], input=self.register("undeclared", source)).run()
        self.assertIn("at most once", str(log.output))
        mqbridge.register_endpoint("lossy", lambda *_: source, acknowledges=False)
        route = Route.from_config({"input": {"lossy": {}}, "output": {"sink": {}}, "require": ["at_least_once"]})
        self.assertRaisesRegex(mqbridge.ConfigError, "does not acknowledge", route.run)


class Limits(Case):
    def test_metrics_addr_is_rejected(self):
        routes = {"copy": {"input": {"memory": {"topic": "from"}}, "output": {"memory": {"topic": "to"}}}}
        with self.assertRaisesRegex(mqbridge.BridgeError, "metrics_addr: is supported only by the program mqbridge"):
            Route.from_config({"metrics_addr": "127.0.0.1:9090", "routes": routes}).start()

    def test_a_locked_state_directory_names_the_python_setting(self):
        self.route("a").run()
        command = [sys.executable, "-c", "import mqbridge; mqbridge.Publisher.from_config({'null': {}})"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertIn("another directory with configure(state_dir=", done.stderr)

    def test_a_second_copy_of_sqlite_is_reported(self):
        with unittest.mock.patch.dict("sys.modules", apsw=types.ModuleType("apsw")), self.assertLogs("mqbridge") as log:
            Route.from_str("{input: {sqlx: {url: 'sqlite://shop.db', table: orders}}, output: {memory: {topic: to}}}")
        self.assertIn("apsw has its own copy of SQLite", log.output[0])


if __name__ == "__main__":
    unittest.main()
