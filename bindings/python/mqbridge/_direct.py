"""Publishers and consumers: endpoints that the application uses without a route."""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future, wait
from typing import Any, ClassVar, Self

from . import _extensions, _runtime
from ._asyncio import ResumableIterator, result_of
from ._errors import BridgeError, ConfigError, NonRetryableError, RetryableError
from ._message import Message, Parts, pack, unpack
from ._route import CLOSE_SECONDS
from ._runtime import Header, StrPath, logger, runtime

Payload = Message | bytes | str
POLL_SLICE_MS = 100  # other calls wait behind a poll
IDLE_WARNING_MS = 5000  # how long an iteration waits before it reports unsettled batches
INTERRUPTED_CALL_SECONDS = 1  # how long a close waits for a call whose caller has stopped waiting


class _Endpoint:
    _role: ClassVar[str]

    def __init__(self, source: Header, timeout_ms: int, until_empty: bool) -> None:
        self._handle = next(runtime().numbers)
        self._label, self._failure = f"{self._role} {self._handle}", ""
        self._closed: Future[list[Any]] | None = None
        self._interrupted: Future[tuple[Header, Parts]] | None = None
        runtime().endpoints.add(self)
        _extensions.watch_route(self._label, lambda cause: setattr(self, "_failure", cause))
        request = {"op": f"open_{self._role}", "label": self._label, "timeout_ms": timeout_ms, "until_empty": until_empty}
        try:
            self._is_channel: bool = self._call(request | source)[0]["is_channel"]
        except BridgeError as error:
            self.close()
            raise ConfigError(str(error)) from None

    @classmethod
    def from_file(cls, path: StrPath, name: str | None = None, *, timeout_ms: int = 30_000, until_empty: bool = False) -> Self:
        """The file is one endpoint, or `name` is an entry of its `endpoints`. `timeout_ms` limits a send or a commit."""
        return cls(_runtime.file_source(path, name), timeout_ms, until_empty)

    @classmethod
    def from_str(cls, text: str, name: str | None = None, *, timeout_ms: int = 30_000, until_empty: bool = False) -> Self:
        return cls(_runtime.source_of(text, "endpoint.yaml", name), timeout_ms, until_empty)

    @classmethod
    def from_config(
        cls, config: Mapping[str, Any], name: str | None = None, *, timeout_ms: int = 30_000, until_empty: bool = False
    ) -> Self:
        return cls(_runtime.config_source(config, name), timeout_ms, until_empty)

    def status(self) -> dict[str, Any]:
        return {"healthy": self._call({"op": "health"})[0]["healthy"]}

    def close(self) -> None:
        """Finishes what is in flight. Messages that were not acknowledged are redelivered."""
        self._begin_closing()()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def close_async(self) -> None:
        await asyncio.to_thread(self._begin_closing())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close_async()

    async def _call_async(self, header: Header, parts: Parts | None = None) -> tuple[Header, Parts]:
        future = self._request(header, parts)
        try:
            return _checked(await result_of(future))
        except asyncio.CancelledError:
            self._interrupted = future
            raise

    def _request(self, header: Header, parts: Parts | None = None) -> Future[tuple[Header, Parts]]:
        if self._closed or self._failure:
            raise BridgeError(self._failure or f"the {self._role} is closed")
        future: Future[tuple[Header, Parts]] = Future()
        runtime().request(header | {"handle": self._handle}, lambda *result: future.set_result(result), parts)
        return future

    def _call(self, header: Header, parts: Parts | None = None) -> tuple[Header, Parts]:
        future = self._request(header, parts)
        try:
            return _checked(future.result())
        except (KeyboardInterrupt, SystemExit):
            self._interrupted = future
            raise

    def _begin_closing(self) -> Callable[[], object]:
        closed = self._closed

        def release(*_: object) -> None:
            assert closed
            runtime().send({"op": "release", "handle": self._handle})
            runtime().endpoints.discard(self)
            closed.set_result(_extensions.close_instances(self._label))

        if not closed:
            closed = self._closed = Future()
            runtime().request({"op": "close", "handle": self._handle}, release)
        return lambda: self._wait_until_closed(closed)

    def _wait_until_closed(self, closed: Future[list[Any]]) -> None:
        """The close is queued behind an interrupted call. At exit the bridge completes it, but can no longer call Python objects."""
        if self._interrupted and not _extensions.has_instances(self._label):
            wait([self._interrupted], INTERRUPTED_CALL_SECONDS)
            if not self._interrupted.done():
                return
        for thread in closed.result():
            thread.join(CLOSE_SECONDS)


def _checked(result: tuple[Header, Parts]) -> tuple[Header, Parts]:
    if "error" in result[0]:
        raise BridgeError(result[0]["error"])
    return result


class Publisher(_Endpoint):
    """Each call returns once the output has confirmed it, or raises RetryableError or NonRetryableError. Any thread may use it."""

    _role = "publisher"

    def send(self, message: Payload, metadata: Mapping[str, str] | None = None) -> None:
        self._publish([_with_metadata(message, metadata)])

    def send_json(self, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> None:
        self._publish([Message.from_json(data, metadata, id)])

    def send_batch(self, messages: Iterable[Payload]) -> None:
        """After an error, the other messages may have been delivered."""
        self._publish(_batch_of(messages))

    def request(self, message: Payload, metadata: Mapping[str, str] | None = None) -> Message:
        return _first_response(self._publish([_with_metadata(message, metadata)]))

    def request_json(self, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> Message:
        return self.request(Message.from_json(data, metadata, id))

    async def send_async(self, message: Payload, metadata: Mapping[str, str] | None = None) -> None:
        """Cancelling a send ends only the wait: the message may still be delivered."""
        await self._publish_async([_with_metadata(message, metadata)])

    async def send_json_async(self, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> None:
        await self._publish_async([Message.from_json(data, metadata, id)])

    async def send_batch_async(self, messages: Iterable[Payload]) -> None:
        await self._publish_async(_batch_of(messages))

    async def request_async(self, message: Payload, metadata: Mapping[str, str] | None = None) -> Message:
        return _first_response(await self._publish_async([_with_metadata(message, metadata)]))

    async def request_json_async(self, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> Message:
        return await self.request_async(Message.from_json(data, metadata, id))

    def _publish(self, messages: list[Message]) -> list[Message]:
        result, parts = self._call({"op": "publish", "blocks": True}, pack(messages))
        _raise_failures(result["failures"], len(messages))
        return unpack(parts)

    async def _publish_async(self, messages: list[Message]) -> list[Message]:
        # While the only task of a loop waits, no other can poll a consumer, so the channel treats the send as a blocking one.
        blocks = self._is_channel and len(asyncio.all_tasks()) == 1
        result, parts = await self._call_async({"op": "publish", "blocks": blocks}, pack(messages))
        _raise_failures(result["failures"], len(messages))
        return unpack(parts)


def _raise_failures(failures: list[Header], count: int) -> None:
    if failures:
        first = failures[0]
        place = f"{len(failures)} of {count} messages failed, first at index {first['index']}: " if count > 1 else ""
        raise (NonRetryableError if all(failure["permanent"] for failure in failures) else RetryableError)(place + first["text"])


def _first_response(responses: list[Message]) -> Message:
    if not responses:
        raise BridgeError("the message was sent, but the output gave no response; a broker needs request_reply: true")
    return responses[0]


def _batch_of(messages: Iterable[Payload]) -> list[Message]:
    if isinstance(messages, str | bytes | Mapping):
        raise TypeError("send_batch takes a list of messages; use send for one")
    return [_with_metadata(message, None) for message in messages]


def _deadline_after(timeout_ms: int | None) -> float:
    return time.monotonic() + (float("inf") if timeout_ms is None else timeout_ms / 1000)


def _with_metadata(message: Payload, metadata: Mapping[str, str] | None) -> Message:
    if not isinstance(message, Message):
        return Message(message, metadata)
    if metadata:
        message = message.with_payload(message.payload)
        message.metadata.update(metadata)
    return message


class Consumer(_Endpoint):
    """Receives messages, which stay unacknowledged until `commit` or `ack`. With `until_empty`, it ends when its source is empty."""

    _role = "consumer"

    def __init__(self, source: Header, timeout_ms: int, until_empty: bool) -> None:
        self._tokens: list[int] = []  # only of batches that the application has been given
        self._has_warned = False
        # Messages of a cancelled poll that were requeued. They are received singly, because a second requeue would let newer ones pass.
        self._requeued = 0
        self._receiving: Future[tuple[Header, Parts]] | None = None  # outlives a poll that is interrupted
        self.exhausted = False
        super().__init__(source, timeout_ms, until_empty)

    def poll(self, max: int = 256, timeout_ms: int | None = None) -> list[Message]:
        """Waits for at least one message. The list is empty after the timeout, or once the source is exhausted."""
        return self.poll_batch(max, timeout_ms)[0]

    def poll_batch(self, max: int = 256, timeout_ms: int | None = None) -> tuple[list[Message], int | None]:
        """The same, with a token for `ack` and `nack`."""
        deadline = _deadline_after(timeout_ms)
        while True:
            receiving = self._receive(max, deadline)
            receiving.result()
            if batch := self._take(receiving, max, deadline):
                return batch

    async def poll_async(self, max: int = 256, timeout_ms: int | None = None) -> list[Message]:
        """If it is cancelled, the next poll returns its messages."""
        return (await self.poll_batch_async(max, timeout_ms))[0]

    async def poll_batch_async(self, max: int = 256, timeout_ms: int | None = None) -> tuple[list[Message], int | None]:
        deadline = _deadline_after(timeout_ms)
        while True:
            receiving = self._receive(max, deadline)
            await result_of(receiving)
            if batch := self._take(receiving, max, deadline):
                return batch

    def __iter__(self) -> Iterator[Message]:
        """Polls single messages, so that `commit` never covers one that the loop has not seen."""
        return (batch[0] for batch in self.batches(1))

    def __aiter__(self) -> AsyncIterator[Message]:
        async def next_message() -> Message:
            return (await self._next_batch(1))[0]

        return ResumableIterator(next_message)

    def batches(self, max: int = 256) -> Iterator[list[Message]]:
        """Polls until the consumer is exhausted or closed. It acknowledges nothing."""
        while not (self.exhausted or self._closed):
            with self._ending_on_close():
                if messages := self.poll(max, IDLE_WARNING_MS):
                    yield messages
                else:
                    self._warn_of_unsettled()

    def batches_async(self, max: int = 256) -> AsyncIterator[list[Message]]:
        return ResumableIterator(lambda: self._next_batch(max))

    def commit(self) -> None:
        """Acknowledges every batch that has been polled."""
        for token in self._tokens.copy():
            self._settle(token, True)

    def ack(self, token: int) -> None:
        self._settle(token, True)

    def nack(self, token: int | None = None) -> None:
        """Asks for the redelivery of one batch, or of all."""
        for one in self._tokens.copy() if token is None else [token]:
            self._settle(one, False)

    async def commit_async(self) -> None:
        await self._settle_async(self._tokens.copy(), True)

    async def ack_async(self, token: int) -> None:
        await self._settle_async([token], True)

    async def nack_async(self, token: int | None = None) -> None:
        await self._settle_async(self._tokens.copy() if token is None else [token], False)

    async def _next_batch(self, max: int) -> list[Message]:
        while not (self.exhausted or self._closed):
            with self._ending_on_close():
                if messages := await self.poll_async(max, IDLE_WARNING_MS):
                    return messages
                self._warn_of_unsettled()
        raise StopAsyncIteration

    def _receive(self, max: int, deadline: float) -> Future[tuple[Header, Parts]]:
        if max < 1:
            raise ValueError("max must be at least 1")
        left_ms = min(POLL_SLICE_MS, 1000 * (deadline - time.monotonic()))
        request = {"op": "receive", "max": 1 if self._requeued else max, "timeout_ms": int(left_ms) if left_ms > 0 else 0}
        receiving = self._receiving or self._request(request)
        self._receiving = receiving
        return receiving

    def _take(self, receiving: Future[tuple[Header, Parts]], max: int, deadline: float) -> tuple[list[Message], int | None] | None:
        """Turns a finished receive into the result of a poll, or None if the poll must continue."""
        if receiving is self._receiving:  # else another task has taken it
            answer = receiving.result()
            messages = unpack(answer[1])
            self._receiving = None
            result = _checked(answer)[0]
            if len(messages) > max:  # a cancelled poll had asked for more
                self._request({"op": "settle", "batch": result["request"], "ack": False})
                self._requeued = len(messages)
                return None
            self.exhausted = result["end"]
            if messages:
                if self._requeued:
                    self._requeued -= 1
                self._tokens.append(result["request"])
                return messages, result["request"]
        return ([], None) if self.exhausted or time.monotonic() >= deadline else None

    @contextlib.contextmanager
    def _ending_on_close(self) -> Iterator[None]:
        try:
            yield
        except BridgeError:
            if not self._closed:
                raise

    def _warn_of_unsettled(self) -> None:
        if self._tokens and not self._has_warned:
            self._has_warned = True
            logger.warning("%s: the loop is waiting with uncommitted messages, which can block it; commit inside the loop", self._label)

    def _settle(self, token: int, is_ack: bool) -> None:
        _checked(self._request_settlement(token, is_ack).result())

    async def _settle_async(self, tokens: list[int], is_ack: bool) -> None:
        """Makes every request before the first wait, so that a cancelled nack leaves nothing for a later commit to acknowledge."""
        for future in [self._request_settlement(token, is_ack) for token in tokens]:
            _checked(await result_of(future))

    def _request_settlement(self, token: int, is_ack: bool) -> Future[tuple[Header, Parts]]:
        if token not in self._tokens:
            raise ValueError(f"{token} is not the token of an unsettled batch")
        self._tokens.remove(token)
        return self._request({"op": "settle", "batch": token, "ack": is_ack})
