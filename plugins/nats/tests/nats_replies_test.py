"""Core NATS requests and replies, with nats-py as requester and service."""

import asyncio
import importlib
import sys
import threading

import bridge
import reply_routes
import servers
from reply_routes import TO
from routes import route

sys.path.append(f"{servers.CACHE}/clients")
nats = importlib.import_module("nats")

USERS = """no_auth_user: all
authorization {users: [
  {user: all, password: all}
  {user: writer, password: writer, permissions: {subscribe: {deny: ">"}, publish: {deny: ["$JS.>", "secret", "secret.>"]}}}
  {user: service, password: service, permissions: {subscribe: {deny: "_INBOX.>"}}}
]}"""


class Case(reply_routes.Case):
    configuration = USERS

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats(cls.configuration))

    def setUp(self):
        super().setUp()
        self.loop = asyncio.new_event_loop()
        thread = threading.Thread(target=self.loop.run_forever)
        thread.start()
        self.addCleanup(self.loop.close)
        self.addCleanup(thread.join)
        self.addCleanup(self.loop.call_soon_threadsafe, self.loop.stop)
        self.client = self.call(nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE))
        self.addCleanup(lambda: self.call(self.client.close()))
        self.service = self.name + ".service"

    def call(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()

    def core(self, subject, **fields):
        return {"nats": {"url": self.server.url(), "jetstream": False, "subject": subject} | fields}

    def start_service(self, uses_header=False):
        requests = []

        async def serve(request):
            requests.append(request)
            if uses_header:
                await self.client.publish(request.headers["reply_to"], request.data.upper())
            else:
                await request.respond(request.data.upper())

        self.call(self.client.subscribe(self.service, cb=serve))
        self.call(self.client.flush(bridge.PATIENCE))
        return requests

    def start_association(self, last_token="{index}", **fields):
        prefix = self.name + ".replies."
        options = {"index_key": "mqb.src.nats_subject"} if last_token == "{index}" else {}
        replies = self.core(prefix + "*", source_metadata=True)
        service = self.core(self.service, **fields)
        return self.associate(self.core(self.name), service, prefix + last_token, replies, self.core(TO, **fields), **options)

    def assert_replies(self, count, message_type="reply"):
        async def ask():
            requests = (
                self.client.request(self.name, b"q%d" % n, bridge.PATIENCE, headers={"correlation_id": str(n)}) for n in range(count)
            )
            return await asyncio.gather(*requests)

        got = [(reply.data, reply.headers["correlation_id"], reply.headers.get("mqb.message_type")) for reply in self.call(ask())]
        payload = b"Q%d" if message_type == "reply" else b"q%d"
        self.assertEqual(got, [(payload % n, str(n), message_type) for n in range(count)])


class SubscriptionLimit(Case):
    configuration = """no_auth_user: all
    accounts {limited: {users: [{user: all, password: all}], limits: {max_subscriptions: 2}}}"""

    def test_an_association_sends_each_request_once(self):
        requests = self.start_service()
        running = self.start_association()
        self.assert_replies(200)
        self.assertEqual(len(requests), 200)
        self.assertTrue(running.wait_for("without a receiver is not noticed"))

    def test_an_input_at_the_limit_replies(self):
        running = self.run_routes(r=route(self.core([self.name, self.service]), {"response": {}}))
        self.assert_replies(200, None)
        self.assertTrue(running.wait_for("is not counted"))


class Nats(Case):
    def test_a_service_responds_to_the_reply_subject_and_the_header_stays(self):
        requests = self.start_service()
        running = self.start_association()
        self.assert_replies(200)
        self.assertEqual([request.reply for request in requests], [request.headers["reply_to"] for request in requests])
        self.assert_dead_letters(running)

    def test_no_responders_returns_the_request(self):
        running = self.start_association()
        self.assert_replies(200, "returned")
        self.assertEqual(self.status(running, "replies")["received"], 0)

    def test_requests_can_share_a_reply_subject(self):
        self.start_association("all")
        self.assert_replies(20, "returned")
        self.start_service()
        self.assert_replies(20)

    def test_the_acknowledgement_of_a_stream_is_not_taken_for_the_reply(self):
        self.call(self.client.jetstream(timeout=bridge.PATIENCE).add_stream(name=self.name, subjects=[self.service]))
        requests = self.start_service(uses_header=True)
        running = self.start_association()
        self.assertEqual(self.call(self.client.request(self.name, b"q", bridge.PATIENCE)).data, b"Q")
        self.assertEqual(requests[0].reply, "")
        self.assertTrue(running.wait_for("a stream stores the subject"))

    def test_a_user_that_may_not_list_streams_sends_only_the_header(self):
        self.call(self.client.jetstream(timeout=bridge.PATIENCE).add_stream(name=self.name, subjects=[self.service]))
        requests = self.start_service(uses_header=True)
        for user in ("writer", "service"):
            running = self.start_association(username=user, password=user)
            self.assertEqual(self.call(self.client.request(self.name, b"q", bridge.PATIENCE)).data, b"Q")
            self.assertEqual(requests[-1].reply, "")
            self.assertTrue(running.wait_for("set reply_subject: always"))
            self.stop(running)

    def test_every_forbidden_reply_of_a_batch_is_dead_lettered(self):
        forbidden = [f"secret.{n}" for n in range(20)] + ["secret." + "x" * 230]
        allowed = self.call(self.client.subscribe(self.name + ".back"))

        async def ask():
            for subject in [*forbidden, allowed.subject]:
                await self.client.publish(self.name, b"q", reply=subject)

        self.start_service(uses_header=True)
        running = self.start_association(username="writer", password="writer")
        self.call(ask())
        self.assertEqual(self.call(allowed.next_msg(bridge.PATIENCE)).data, b"Q")
        self.assert_dead_letters(running, *["may not publish"] * len(forbidden))

    def test_a_plain_copy_gets_a_reply_subject_only_with_the_option(self):
        copies = self.call(self.client.subscribe(self.service))
        for fields, expected in (({}, ""), ({"reply_subject": "never"}, ""), ({"reply_subject": "always"}, "back")):
            running = self.run_routes(r=route(self.core(self.name), self.core(self.service, **fields)))
            self.call(self.client.publish(self.name, b"q", reply="back"))
            copy = self.call(copies.next_msg(bridge.PATIENCE))
            self.stop(running)
            self.assertEqual((copy.reply, copy.headers["reply_to"], "only as a header" in running.text), (expected, "back", not fields))

    def test_a_user_that_may_only_publish_works_and_a_forbidden_reply_fails_alone(self):
        self.start_service()
        running = self.start_association(username="writer", password="writer", reply_subject="always")
        self.assert_replies(3)
        self.call(self.client.publish(self.name, b"q", reply="secret"))
        self.assert_replies(3)
        self.assert_dead_letters(running, "may not publish")

    def test_a_reply_whose_requester_has_gone_is_dead_lettered_alone(self):
        self.start_service()
        running = self.start_association()
        self.call(self.client.publish(self.name, b"q", reply="_INBOX.gone"))
        self.assert_replies(3)
        self.assert_dead_letters(running, "the requester has gone")

    def test_an_input_counts_a_reply_whose_requester_has_gone(self):
        running = self.run_routes(r=route(self.core(self.name), {"response": {}}))
        self.call(self.client.publish(self.name, b"q", reply="_INBOX.gone"))
        self.assert_replies(3, None)
        self.assert_dropped_replies(running, 1)

    def test_an_input_that_may_not_subscribe_to_inboxes_replies(self):
        running = self.run_routes(r=route(self.core(self.name, username="service", password="service"), {"response": {}}))
        for _ in range(3):
            self.assert_replies(1, None)
        self.stop(running)
        self.assertNotIn("Permissions Violation", running.text)


if __name__ == "__main__":
    bridge.main()
