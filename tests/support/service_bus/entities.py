"""Queues and subscriptions: their messages and locks."""

import dataclasses
import time
import uuid

import proton

from . import frames

MAX_DELIVERY_COUNT = 10


def timestamp(seconds):
    return proton.timestamp(int(seconds * 1000))


@dataclasses.dataclass
class Stored:
    """A message is locked while it has a `lock_token`. The lock outlives the link on which the message was delivered."""

    bare_message: bytes
    sequence_number: int
    enqueued_at: float = dataclasses.field(default_factory=time.time)
    failed_deliveries: int = 0
    lock_token: uuid.UUID | None = None
    locked_until: float = 0
    renewals: int = 0

    def body(self):
        body = frames.decode_message(self.bare_message).body
        return body if isinstance(body, str) else bytes(body).decode()

    def encode(self):
        header = [None, None, None, None, proton.uint(self.failed_deliveries)]
        annotations = {
            proton.symbol("x-opt-enqueued-time"): timestamp(self.enqueued_at),
            proton.symbol("x-opt-sequence-number"): self.sequence_number,
            proton.symbol("x-opt-locked-until"): timestamp(self.locked_until),
        }
        return frames.encode(frames.HEADER, header) + frames.encode(frames.ANNOTATIONS, annotations) + self.bare_message


class Queue:
    """Also a subscription."""

    def __init__(self, lock_seconds=300, detects_duplicates=False):
        self.lock_seconds = lock_seconds
        self.detects_duplicates = detects_duplicates
        self.messages = []
        self.dead_letters = []
        self.deferred = []
        self.ids = []  # of every message that was accepted, duplicates included

    def bodies(self):
        return [message.body() for message in list(self.messages)]

    def add(self, encoded):
        message_id = frames.decode_message(encoded).id
        is_duplicate = self.detects_duplicates and message_id is not None and message_id in self.ids
        self.ids.append(message_id)
        if not is_duplicate:
            self.messages.append(Stored(frames.bare_message(encoded), len(self.ids)))

    def lock_next(self):
        message = self.find(None)
        if message:
            message.lock_token = uuid.uuid4()
            message.locked_until = time.time() + self.lock_seconds
        return message

    def find(self, lock_token):
        return next((message for message in self.messages if message.lock_token == lock_token), None)

    def renew(self, message):
        message.renewals += 1
        message.locked_until = time.time() + self.lock_seconds
        return timestamp(message.locked_until)

    def expire_locks(self, now):
        for message in list(self.messages):
            if message.lock_token and message.locked_until <= now:
                self.abandon(message)

    def abandon(self, message):
        message.lock_token = None
        message.failed_deliveries += 1
        if message.failed_deliveries >= MAX_DELIVERY_COUNT:
            self.move(message, self.dead_letters)

    def move(self, message, destination):
        destination.append(message)
        self.messages.remove(message)

    def settle(self, lock_token, outcome):
        """False if the lock has been lost, in which case the outcome has no effect."""
        message = self.find(lock_token)
        if not message:
            return False
        if outcome.descriptor == frames.ACCEPTED:
            self.messages.remove(message)
        elif outcome.descriptor == frames.RELEASED:
            message.lock_token = None
        elif outcome.descriptor == frames.REJECTED and frames.field(frames.field(outcome, 0), 0) == "com.microsoft:dead-letter":
            self.move(message, self.dead_letters)
        elif outcome.descriptor == frames.MODIFIED and frames.field(outcome, 1):  # undeliverable-here
            self.move(message, self.deferred)
        else:
            self.abandon(message)
        return True
