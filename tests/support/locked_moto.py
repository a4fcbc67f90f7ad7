"""Runs moto's server with one lock around its SQS operations.

moto serves each request on its own thread and does not lock its queues. Concurrent receives can then return the same message, and a
deletion can undo a concurrent deletion or send."""

import threading
import time

from moto import server
from moto.sqs.models import SQSBackend

changed = threading.Condition()
moto_receive = SQSBackend.receive_message


def locked(operation):
    def call(*arguments, **options):
        with changed:
            changed.notify_all()
            return operation(*arguments, **options)

    return call


def receive_once(backend, name, *arguments):
    """moto releases the expired messages of a FIFO group one by one, and delivers the last one first. SQS keeps their order."""
    queue = backend.get_queue(name)
    if queue.fifo_queue:
        soon_ms = time.time() * 1000 + 200  # so that none expires during the call
        for message in [message for message in queue.pending_messages if message.visible_at < soon_ms]:
            message.visible_at = 0
            queue.pending_messages.remove(message)
    return moto_receive(backend, name, *arguments)


def receive(backend, queue, count, wait_seconds, *more):
    """A long poll that releases the lock while it waits. It wakes periodically, because visibility timeouts expire without an event."""
    deadline = time.monotonic() + wait_seconds
    with changed:
        while not (messages := receive_once(backend, queue, count, 0, *more)) and time.monotonic() < deadline:
            changed.wait(0.25)
        return messages


if __name__ == "__main__":
    for name in ("send_message", "send_message_batch", "delete_message", "change_message_visibility", "get_queue_attributes"):
        setattr(SQSBackend, name, locked(getattr(SQSBackend, name)))
    SQSBackend.receive_message = receive
    server.main()
