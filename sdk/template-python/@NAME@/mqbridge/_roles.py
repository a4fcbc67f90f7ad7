"""Answers the requests of an input, an output and a step by calling the plugin's object."""

import time
from collections import deque
from collections.abc import AsyncGenerator, Awaitable, Generator
from typing import Any

from ._errors import NonRetryableError, RetryableError, describe, may_be_outage
from ._message import Message, as_message, parts_of, unpack
from ._msgpack import Encoded, encode
from ._native import block_of, metadata_of

Frame = dict[str, Any]

FRAME_OVERHEAD = 32  # bytes of a reply around its messages
MAX_ERROR_LENGTH = 2000  # a reply can have an error for each message
POLL_SECONDS = 0.02
IDLE_SECONDS = 1.0
UNFINISHED = (Awaitable, Generator, AsyncGenerator)


class ContractError(NonRetryableError):
    """A mistake in the plugin, which fails the route and is no message's fault."""


def failure(error: BaseException, is_permanent: bool) -> Frame:
    return {"error": describe(error)[:MAX_ERROR_LENGTH].encode(errors="replace").decode(), "permanent": is_permanent}


def _messages_of(request: Frame) -> list[Message]:
    return unpack([part for one in request["messages"] for part in (one["payload"], block_of(one.get("metadata")), one["id"])])


class Role:
    def __init__(self, target: object, opening: Frame) -> None:
        self._target = target
        self._opening = opening

    def answer(self, request: Frame) -> Frame:
        raise NotImplementedError

    def abilities(self) -> Frame:
        """Further keys of the reply to `open`."""
        return {}

    def idle(self) -> float | None:
        """Does the periodic work if it is due. Returns the seconds until it is due again, or None if it never is."""
        return None

    def close(self) -> None:
        if self._has("close"):
            self._call("close")

    def _has(self, method: str) -> bool:
        return callable(getattr(self._target, method, None))

    def _require(self, method: str, remedy: str = "") -> None:
        if not self._has(method):
            raise ContractError(f"{type(self._target).__name__} has no method {method}{remedy}")

    def _call(self, method: str, *arguments: object) -> object:
        result = getattr(self._target, method)(*arguments)
        for kind in set(map(type, result)) if isinstance(result, list | tuple) else [type(result)]:
            if issubclass(kind, UNFINISHED) or hasattr(kind, "add_done_callback"):
                raise ContractError(
                    f"{method} must be a plain function that returns when its work is done; to await, call asyncio.run in it"
                )
        return result


class Input(Role):
    """A batch of the plugin takes several replies if it exceeds the host's limits.

    Invariants: `_unsent` is the rest of the newest batch. A batch is committed when its last reply is acknowledged, and the host
    acknowledges replies in order. The host has no request open when `idle` fails, so the next request gets that error."""

    def __init__(self, target: object, opening: Frame) -> None:
        super().__init__(target, opening)
        self._require("receive_batch")
        if "at_least_once" in opening["guarantees"]:
            self._require("commit", "; add it, or remove at_least_once from the input's guarantees in the manifest")
        if "rejects" in opening["guarantees"]:
            self._require("commit", "; add it, or remove rejects from the input's guarantees in the manifest")
        self._max_bytes: int = opening["max_frame_bytes"] - FRAME_OVERHEAD
        self._unsent: deque[Encoded] = deque()
        self._uncommitted: deque[int] = deque()  # the size of each batch
        self._reply_sizes: deque[int] = deque()  # of the unacknowledged replies
        self._dispositions: list[str] = []  # for the acknowledged replies of the oldest batch
        self._has_ended = False
        self._next_idle = time.monotonic() + IDLE_SECONDS
        self._idle_error: Exception | None = None

    def abilities(self) -> Frame:
        return {"rejects": True, "reports_lag": self._has("lag")}

    def idle(self) -> float | None:
        if self._idle_error is not None or not self._has("idle"):
            return None
        if time.monotonic() >= self._next_idle:
            try:
                self._call("idle")
            except Exception as error:
                self._idle_error = error
            self._next_idle = time.monotonic() + IDLE_SECONDS
        return max(0.0, self._next_idle - time.monotonic())

    def answer(self, request: Frame) -> Frame:
        if self._idle_error is not None:
            raise self._idle_error
        if request["op"] == "ack":
            self._acknowledge(request.get("rejected") or [])
            return {}
        if request["op"] == "lag":
            return {"lag": self._lag()}
        deadline = time.monotonic() + min(request["wait_ms"] / 1000, POLL_SECONDS)
        if not self._unsent and not self._has_ended:
            self._receive(request["max_messages"])
        if self._unsent:
            return {"messages": self._next_part(request)}
        if self._has_ended or request.get("drain"):
            return {"end": True}
        time.sleep(max(0.0, deadline - time.monotonic()))
        return {}

    def close(self) -> None:
        try:
            while self._uncommitted:
                self._commit(["nack"] * self._uncommitted[0])
        finally:
            super().close()

    def _acknowledge(self, rejected: list[int]) -> None:
        dispositions = ["ack"] * self._reply_sizes.popleft()
        for index in rejected:
            dispositions[index] = "reject"
        self._dispositions += dispositions
        if len(self._dispositions) == self._uncommitted[0]:
            self._commit(self._dispositions)

    def _lag(self) -> int | None:
        count = self._call("lag")
        if count is None:
            return None
        if not isinstance(count, int) or not 0 <= count < 2**62:
            raise ContractError(f"lag must return the number of waiting messages or None, not {count!r}")
        return count + len(self._unsent)

    def _receive(self, max_messages: int) -> None:
        try:
            values = self._call("receive_batch", max_messages)
        except StopIteration:
            self._has_ended = True
            return
        if not isinstance(values, list | tuple | None):
            raise ContractError(f"receive_batch must return a list of messages or None, not {type(values).__name__}")
        if values:
            self._uncommitted.append(len(values))
            self._unsent.extend(map(self._encode, values))

    def _encode(self, value: object) -> Encoded:
        try:
            payload, block, identity = parts_of(as_message(value))
        except (TypeError, ValueError) as error:
            raise ContractError(f"receive_batch has returned an invalid message: {error}") from None
        message = Encoded(encode({"payload": payload, "metadata": metadata_of(block), "id": identity or None}))
        if len(message) > self._max_bytes:
            raise ContractError(
                f"a message needs {len(message) + FRAME_OVERHEAD} bytes; raise the input's max_message_bytes in the manifest"
            )
        return message

    def _next_part(self, request: Frame) -> list[Encoded]:
        part = [self._unsent.popleft()]
        room = min(request.get("max_bytes") or self._max_bytes, self._max_bytes) - len(part[0])
        while self._unsent and len(part) < request["max_messages"] and len(self._unsent[0]) <= room:
            part.append(self._unsent.popleft())
            room -= len(part[-1])
        self._reply_sizes.append(len(part))
        return part

    def _commit(self, dispositions: list[str]) -> None:
        self._uncommitted.popleft()
        self._dispositions = []
        try:
            if self._has("commit"):
                self._call("commit", dispositions)
        except BaseException:
            self._uncommitted.clear()  # the plugin could take another call for the wrong batch
            raise


class Output(Role):
    def __init__(self, target: object, opening: Frame) -> None:
        super().__init__(target, opening)
        self._require("send_batch")

    def answer(self, request: Frame) -> Frame:
        count = len(request["messages"])
        try:
            returned = self._call("send_batch", _messages_of(request))
            items = returned if isinstance(returned, list | tuple) else [returned]
            errors = [item for item in items if isinstance(item, BaseException)]
            if not errors:
                return {}
            if len(items) != count:
                raise errors[0]
        except ContractError:
            raise
        except NonRetryableError as error:
            return {"results": [failure(error, True)] * count}
        return {"results": [failure(one, isinstance(one, NonRetryableError)) if isinstance(one, BaseException) else None for one in items]}


class Step(Role):
    def __init__(self, target: object, opening: Frame) -> None:
        super().__init__(target, opening)
        self._method = "on_receive" if self._has("on_receive") else "on_send"
        if opening.get("side") == "output" and self._has("on_send"):
            self._method = "on_send"
        self._require(self._method, " or on_receive")

    def answer(self, request: Frame) -> Frame:
        messages = _messages_of(request)
        try:
            items = self._call(self._method, messages.copy())
        except ContractError:
            raise
        except Exception as error:
            items = [error] * len(messages)
        if not isinstance(items, list | tuple) or len(items) != len(messages):
            raise ContractError(f"{self._method} must return a list with one item for each message; None filters a message out")
        return {"results": list(map(self._result_of, items, messages))}

    @staticmethod
    def _result_of(item: object, original: Message) -> Frame | list[Frame] | None:
        if item is None:
            return []
        if isinstance(item, BaseException) and may_be_outage(item):
            return failure(item, False) | {"unavailable": True}
        if isinstance(item, BaseException):
            return failure(item, not isinstance(item, RetryableError))
        try:
            payload, block, _ = parts_of(as_message(item, original))
        except (TypeError, ValueError) as error:
            return failure(error, True)
        if block != original._block:
            return [{"payload": payload, "metadata": metadata_of(block)}]
        return None if payload == original._payload else [{"payload": payload}]
