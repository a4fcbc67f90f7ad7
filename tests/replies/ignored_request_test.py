"""A service that ignores a request. The class `on_nats` has its requesters and its service on NATS."""

import json

import bridge
import exchange
import manual
import resolving


class Ignoring(exchange.Case):
    def routes(self, timeout="1h", **options):
        all_routes = manual.request_reply(self.front, self.back, self.name, request_timeout=timeout, **options)
        del all_routes["requests"]["max_deliveries"]
        return all_routes

    def new_caller(self):
        return self.add_caller(next(iter(self.front.clients.STYLES)))

    def command(self, word):
        self.assertEqual(self.bridge(word, f"{self.name}-requests").returncode, 0)


class OneBroker:
    def ignore_one(self, all_routes):
        """Returns the ignored request, once the others of its batch and later ones have their replies."""
        self.start_service()
        self.start_bridge(all_routes)
        ignored, served = self.new_caller(), self.new_caller()
        self.command("pause")
        ignored.send()
        held = []

        def is_served():
            for request in self.service.poll():
                if ignored.label in request.body:
                    held.append(request)
                else:
                    self.answer([request])
            return served.has_all_replies() and held

        for is_paused in (True, False):
            for _ in range(5):
                served.send()
            if is_paused:
                self.command("resume")
            self.wait(is_served)
        return held

    def test_other_replies_are_sent_at_once(self):
        self.set_up_brokers(self.broker, self.broker)
        self.answer(self.ignore_one(self.routes()))
        self.wait(self.have_all_replies)
        self.stop_bridge()
        self.assert_each_reply_once()


class OneAcknowledgement(OneBroker):
    """For inputs that acknowledge all their messages together."""

    def test_a_request_that_can_stall_the_input_is_reported(self):
        self.set_up_brokers(self.broker, self.broker)
        self.start_service()
        self.start_bridge(self.routes(timeout="100ms", on_no_response="retry"))
        self.new_caller().send()
        self.assertTrue(self.running.wait_for("cannot acknowledge past this request.*max_deliveries"), self.running.text)

    def test_a_kill_does_not_lose_the_request_that_others_have_overtaken(self):
        self.set_up_brokers(self.broker, self.broker)
        all_routes = self.routes()
        relay = all_routes["requests"]
        relay["output"] = {"request": {"to": relay["output"], "forward_to": {"response": {}}}}
        self.ignore_one(all_routes)
        self.running.process.kill()
        self.running.end()
        self.start_bridge(all_routes)
        self.serve_until_answered()


for broker in exchange.BROKERS:
    name = f"on_{broker}"
    globals()[name] = type(name, (OneAcknowledgement if broker in ("ibmmq", "mqtt") else OneBroker, Ignoring), {"broker": broker})


class Attempts(Ignoring):
    def setUp(self):
        super().setUp()
        self.set_up_brokers("mqtt", "mqtt")

    def test_an_expired_request_is_not_repeated(self):
        self.start_service()
        for count, options in enumerate(({}, {"ordered": True}, {"steps": [{"retry": {"max_attempts": 100}}]}), 1):
            with self.subTest(options):
                all_routes = self.routes(timeout="3100ms", on_no_response="retry")
                all_routes["requests"] |= options | {"dead_letters": {"stop_after": 1}}
                self.start_bridge(all_routes)
                requester = self.new_caller().client
                requester.publish(self.name, "late", ResponseTopic=requester.topic, MessageExpiryInterval=3)
                self.wait(lambda count=count: len(self.dead_letters(self.running)) == count)
                self.stop_bridge()
                self.assertNotIn("stop_after", self.running.text)
                self.assertIn("the request has expired", self.dead_letters(self.running)[-1]["error"])
                self.assertEqual([request.body for request in self.service.poll()], ["late"])


class Overlap(bridge.Case):
    def test_ibmmq_overlaps_the_requests_of_an_unordered_route(self):
        manager = {"queue_manager": "Q", "bindings": True, "target": "mq"}
        relay = {"input": {"ibmmq": manager | {"queue": "A"}}, "output": {"ibmmq": manager | {"queue": "B", "request_reply": True}}}
        for settings, expected in (({}, True), ({"max_deliveries": 3}, True), ({"require": ["ordered"]}, False)):
            with self.subTest(settings):
                path = self.write("routes.json", json.dumps({"routes": {"r": relay | settings}}))
                options = resolving.resolved(self, path)["routes"]["r"]["input"]["options"]
                self.assertEqual(options["overlap_requests"], expected)


if __name__ == "__main__":
    bridge.main()
