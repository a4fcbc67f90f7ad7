"""A service that ignores a request. The class `on_nats` has its requesters and its service on NATS."""

import json

import bridge
import exchange
import manual


class Ignoring(exchange.Case):
    def routes(self, timeout_ms=3_600_000, **options):
        all_routes = manual.request_reply(self.front, self.back, self.name, request_timeout_ms=timeout_ms, **options)
        del all_routes["requests"]["max_deliveries"]
        if self.front.type == "ibmmq":
            all_routes["requests"]["input"]["ibmmq"]["overlap_requests"] = True  # as in edition 2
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
        self.start_bridge(self.routes(timeout_ms=100))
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
                all_routes = self.routes(timeout_ms=3100)
                all_routes["requests"] |= options | {"dead_letters": {"stop_after": 1}}
                self.start_bridge(all_routes)
                requester = self.new_caller().client
                requester.publish(self.name, "late", ResponseTopic=requester.topic, MessageExpiryInterval=3)
                self.wait(lambda count=count: len(self.dead_letters(self.running)) == count)
                self.stop_bridge()
                self.assertNotIn("stop_after", self.running.text)
                self.assertIn("the request has expired", self.dead_letters(self.running)[-1]["error"])
                self.assertEqual([request.body for request in self.service.poll()], ["late"])

    def test_check_warns_of_unlimited_attempts(self):
        def warns(route):
            result = self.bridge("check", self.write("check.json", json.dumps({"routes": {"r": route}})))
            self.assertEqual(result.returncode, 0, result.stderr)
            return "is repeated without limit" in result.stderr

        unlimited = self.routes()["requests"]
        self.assertTrue(warns(unlimited))
        self.assertTrue(warns(unlimited | {"output": {"memory": {"topic": "t", "request_reply": True}}}))
        self.assertFalse(warns(unlimited | {"max_deliveries": 3}))
        self.assertFalse(warns(unlimited | {"input": {"static": "x"}}))
        self.assertFalse(warns(unlimited | {"input": {"nats": {"url": "nats://127.0.0.1", "subject": "s", "no_jetstream": True}}}))
        self.assertFalse(warns(self.routes(on_no_response="retry")["requests"]))


class Editions(bridge.Case):
    def overlaps(self):
        resolved = json.loads(self.bridge("explain", "--resolved", "--json", "routes.json").stdout)
        return resolved["routes"]["r"]["input"]["options"]["overlap_requests"]

    def test_ibmmq_keeps_replies_in_the_unit_of_work_of_a_released_route(self):
        manager = {"queue_manager": "Q", "bindings": True, "target": "mq"}
        relay = {"input": {"ibmmq": manager | {"queue": "A"}}, "output": {"ibmmq": manager | {"queue": "B", "request_reply": True}}}
        for edition, limit, expected in ((1, 0, False), (1, 3, False), (2, 3, True)):
            with self.subTest(edition=edition, limit=limit):
                self.write("routes.json", json.dumps({"edition": edition, "routes": {"r": relay | {"max_deliveries": limit}}}))
                self.assertEqual(self.overlaps(), expected)
                self.assertEqual(self.bridge("upgrade", "--write", "routes.json").returncode, 0)
                self.assertEqual(self.overlaps(), expected)


if __name__ == "__main__":
    bridge.main()
