"""Requests to a service that reports errors in its headers, and the origin of dead letters."""

import asyncio
import collections
import json
import threading

import bridge
import routes
import servers
from nats_case import nats
from routes import file


class Services(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())

    def serve(self, error_code_for):
        """Starts a service. `error_code_for` gets the payload and the number of its request, and returns None for a success."""
        self.requests = collections.Counter()
        is_ready, is_over = threading.Event(), threading.Event()

        async def run():
            async with await nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE) as client:

                async def respond(request):
                    self.requests[request.data] += 1
                    code = error_code_for(request.data, self.requests[request.data])
                    headers = {"Nats-Service-Error": "no stock", "Nats-Service-Error-Code": str(code)} if code else {"Region": "east"}
                    await client.publish(request.reply, b"" if code else b"7", headers=headers)

                await client.subscribe(self.name, cb=respond)
                await client.flush()
                is_ready.set()
                await asyncio.to_thread(is_over.wait)

        thread = threading.Thread(target=asyncio.run, args=(run(),))
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)
        self.assertTrue(is_ready.wait(bridge.PATIENCE))
        return {"nats": {"url": self.server.url(), "subject": self.name, "jetstream": False, "request_reply": True}}

    def test_an_error_that_names_the_request_is_a_dead_letter(self):
        service = self.serve(lambda *_: 400)
        for target, steps in ((service, []), (file("out"), [{"lookup": {"from": service, "into": "quote"}}])):
            (letter,) = self.dead_letters(self.send(["{}"], target, steps=steps))
            self.assertIn("(400): no stock", letter["error"])

    def test_another_error_uses_attempts_only_while_other_requests_succeed(self):
        service = self.serve(lambda payload, number: 503 if number < 4 or b"bad" in payload else None)
        steps = [{"lookup": {"from": service, "into": "quote", "response_metadata_prefix": "quote."}}]
        running = self.send(['{"n":"bad"}', '{"n":1}'], file("out", format="envelope_json"), steps=steps, max_deliveries=1)
        (letter,) = self.dead_letters(running)
        self.assertIn("(503): no stock", letter["error"])
        (delivered,) = map(json.loads, self.lines())
        self.assertEqual(delivered["metadata"]["quote.Region"], "east")

    def test_a_dead_letter_names_its_subject_and_position_wherever_it_goes(self):
        invalid = {"transform": {"expression": "amount + 1"}}
        letters = {"nats": {"url": self.server.url(), "stream": f"{self.name}_dead", "subject": f"{self.name}_dead"}}
        stream = {"url": self.server.url(), "stream": self.name}
        source = {"nats": stream | {"subject": f"{self.name}.*", "resume": False, "start": "earliest"}}
        self.drain(source, None)  # creates the stream
        self.send(["not JSON"], {"nats": stream | {"subject": f"{self.name}.graz"}})

        (stored,) = self.dead_letters(self.drain(source, None, steps=[invalid]))
        self.assertEqual(stored["source"]["mqb.src.topic"], f"{self.name}.graz")

        literal = {"nats": source["nats"] | {"subject": f"{self.name}.graz"}}
        self.drain(literal, None, steps=[invalid], dead_letters={"endpoint": letters})
        self.drain(literal, {"null": {}, "steps": [{"dlq": {"endpoint": letters}}, invalid]})
        origins = [
            (one["metadata"]["mq_bridge.dlq.source.topic"], one["metadata"]["mq_bridge.dlq.source.nats_stream_sequence"])
            for one in self.received({"nats": letters["nats"] | {"start": "earliest"}}, "envelope_json")
        ]
        self.assertEqual(origins, [(f"{self.name}.graz", "1")] * 2)


if __name__ == "__main__":
    bridge.main()
