"""JetStream as the source of a pair."""

import asyncio

from adapters import nats


class JetStreamSource(nats.JetStream):
    def write(self, payloads):
        streams = self.streams()

        async def publish(part):
            await asyncio.gather(*(streams.publish(self.name, payload.encode()) for payload in part))

        for first in range(0, len(payloads), 500):
            self.run(publish(payloads[first : first + 500]))
