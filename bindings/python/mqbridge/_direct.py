"""Publishers and consumers: endpoints that the application uses without a route."""

import time
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import Future
from typing import Any, ClassVar, Self

from . import _extensions, _runtime
from ._errors import BridgeError, ConfigError, NonRetryableError, RetryableError
from ._message import Message, Parts, pack, unpack
from ._route import CLOSE_SECONDS
from ._runtime import Header, StrPath, runtime

Payload = Message | bytes | str
POLL_SLICE_MS = 100  # other calls wait behind a poll


class _Endpoint:
    _role: ClassVar[str]

    def __init__(self, source: Header, timeout_ms: int, until_empty: bool) -> None:
        self._handle = next(runtime().numbers)
        self._label, self._failure = f"{self._role} {self._handle}", ""
        self._closed: Future[list[Any]] | None = None
        runtime().endpoints.add(self)
        _extensions.watch_route(self._label, lambda cause: setattr(self, "_failure", cause))
        try:
            self._call({"op": f"open_{self._role}", "label": self._label, "timeout_ms": timeout_ms, "until_empty": until_empty} | source)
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

    def _request(self, header: Header, parts: Parts | None = None) -> Future[tuple[Header, Parts]]:
        if self._closed or self._failure:
            raise BridgeError(self._failure or f"the {self._role} is closed")
        future: Future[tuple[Header, Parts]] = Future()
        runtime().request(header | {"handle": self._handle}, lambda *result: future.set_result(result), parts)
        return future

    def _call(self, header: Header, parts: Parts | None = None) -> tuple[Header, Parts]:
        return _checked(self._request(header, parts).result())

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
        return lambda: [thread.join(CLOSE_SECONDS) for thread in closed.result()]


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
        if isinstance(messages, str | bytes | Mapping):
            raise TypeError("send_batch takes a list of messages; use send for one")
        self._publish([_with_metadata(one, None) for one in messages])

    def request(self, message: Payload, metadata: Mapping[str, str] | None = None) -> Message:
        responses = self._publish([_with_metadata(message, metadata)])
        if not responses:
            raise BridgeError("the message was sent, but the output gave no response; a broker needs request_reply: true")
        return responses[0]

    def request_json(self, data: Any, metadata: Mapping[str, str] | None = None, id: str | None = None) -> Message:
        return self.request(Message.from_json(data, metadata, id))

    def _publish(self, messages: list[Message]) -> list[Message]:
        result, parts = self._call({"op": "publish"}, pack(messages))
        if failures := result["failures"]:
            first = failures[0]
            place = f"{len(failures)} of {len(messages)} messages failed, first at index {first['index']}: " if len(messages) > 1 else ""
            raise (NonRetryableError if all(one["permanent"] for one in failures) else RetryableError)(place + first["text"])
        return unpack(parts)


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
        self._tokens: list[int] = []
        self._receiving: Future[tuple[Header, Parts]] | None = None  # outlives a poll that is interrupted
        self.exhausted = False
        super().__init__(source, timeout_ms, until_empty)

    def poll(self, max: int = 256, timeout_ms: int | None = None) -> list[Message]:
        """Waits for at least one message. The list is empty after the timeout, or once the source is exhausted."""
        return self.poll_batch(max, timeout_ms)[0]

    def poll_batch(self, max: int = 256, timeout_ms: int | None = None) -> tuple[list[Message], int | None]:
        """The same, with a token for `ack` and `nack`."""
        if max < 1:
            raise ValueError("max must be at least 1")
        deadline = time.monotonic() + (float("inf") if timeout_ms is None else timeout_ms / 1000)
        while True:
            left_ms = min(POLL_SLICE_MS, 1000 * (deadline - time.monotonic()))
            self._receiving = self._receiving or self._request(
                {"op": "receive", "max": max, "timeout_ms": int(left_ms) if left_ms > 0 else 0}
            )
            answer = self._receiving.result()
            messages, self._receiving = unpack(answer[1]), None
            result = _checked(answer)[0]
            self.exhausted = result["end"]
            if messages:
                self._tokens.append(result["request"])
                return messages, result["request"]
            if self.exhausted or time.monotonic() >= deadline:
                return [], None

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

    def _settle(self, token: int, is_ack: bool) -> None:
        if token not in self._tokens:
            raise ValueError(f"{token} is not the token of an unsettled batch")
        self._tokens.remove(token)
        self._call({"op": "settle", "batch": token, "ack": is_ack})
