"""Calls the handlers of a route."""

import asyncio
import inspect
import itertools
import queue
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

from . import _runtime
from ._asyncio import Interrupted, run_handler
from ._errors import RetryableError, describe, may_be_outage
from ._json import encode_json
from ._message import Message, Parts, as_message, pack, parts_of, unpack
from ._runtime import Header

Outcome = int | dict[str, str]
Result = bytes | Sequence[bytes | None] | dict[str, str]  # a payload that keeps the metadata, the parts of messages, or a failure
Handler = Callable[[Message], object]
BatchHandler = Callable[[list[Message]], Sequence[object] | Awaitable[Sequence[object]]]


def failure_of(error: BaseException, is_transient: bool = False) -> dict[str, str]:
    text = describe(error).encode(errors="replace").decode()
    if is_transient or isinstance(error, RetryableError):
        return {"retry": text}
    return {"unavailable" if may_be_outage(error) else "reject": text}


def require_function(function: object) -> None:
    if not callable(function):
        raise TypeError(f"a handler must be a function, not {type(function).__name__}")


def published_by(result: object, message: Message) -> Result:
    if type(result) is dict and message._metadata is None:
        return encode_json(result)
    if result is None:
        return ()
    if isinstance(result, BaseException):
        return failure_of(result)
    if isinstance(result, list | tuple) and (not result or isinstance(result[0], Message)):
        return pack(as_message(one) for one in result)
    return parts_of(as_message(result, message))


def answer_of(results: list[Any], given: Parts) -> tuple[Header, Parts]:
    """The header and the messages that finish a batch. It may change `given`."""
    if set(map(type, results)) == {bytes}:
        given[::3] = results
        return {}, given
    outcomes: list[Outcome] = []
    parts: Parts = []
    for result, block in zip(results, given[1::3], strict=True):
        published = (result, block, b"") if isinstance(result, bytes) else result
        if isinstance(published, dict):
            outcomes.append(published)
        else:
            outcomes.append(len(published) // 3)
            parts += published
    return {"outcomes": outcomes}, parts


def one_for_each(results: Any, messages: list[Message], who: str) -> Sequence[object]:
    if not isinstance(results, list | tuple) or len(results) != len(messages):
        found = len(results) if isinstance(results, list | tuple) else type(results).__name__
        raise TypeError(f"{who} must return a list with one item for each of the {len(messages)} messages, not {found}")
    return results


class Worker:
    """Handles the batches of one worker of a route in order, on a thread of its own.

    If a call takes too long, that thread is left behind and another one continues with the next message.
    The thread waits for a coroutine while that runs on an event loop, and cancels it when it is left behind.
    """

    def __init__(
        self,
        handler: Handler | None,
        batch_handler: BatchHandler | None,
        timeout: float | None,
        loop: asyncio.AbstractEventLoop | None,
        fail_route: Callable[[str], None],
    ) -> None:
        self._loop = loop
        self._fail_route = fail_route
        self._handler, self._batch_handler, self._timeout = handler, batch_handler, timeout
        self.batches: queue.SimpleQueue[tuple[Header, Parts] | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._current: tuple[Header, Parts] | None = None
        self._results: list[Result] = []  # of the current batch; a thread ends when this is no longer its list
        self._seen, self._seen_at = (0, 0), 0.0
        self._thread = self._start_thread()

    def end(self) -> None:
        """No further message is handled."""
        with self._lock:
            self._results, self._current = [], None
        self.batches.put(None)

    def check_progress(self, now: float) -> None:
        with self._lock:
            if self._current is None or self._timeout is None:
                return
            job, parts = self._current
            done, count = len(self._results), len(parts) // 3
            if self._seen != (job["job"], done):
                self._seen, self._seen_at = (job["job"], done), now
            elif now - self._seen_at > self._timeout and done < count:
                frame = sys._current_frames().get(self._thread.ident or 0)
                stack = "".join(traceback.format_stack(frame)[-8:]) if frame else ""
                failure = {"reject": f"has not returned within {self._timeout:g} s\n{stack}"}
                self._results = self._results[:done] + [failure] * (1 if self._handler else count - done)
                self._thread = self._start_thread()

    def _start_thread(self) -> threading.Thread:
        thread = threading.Thread(target=self._serve, args=(self._results, self._current), name="mqbridge handler", daemon=True)
        thread.start()
        return thread

    def _serve(self, results: list[Result], unfinished: tuple[Header, Parts] | None) -> None:
        for batch in itertools.chain([unfinished] if unfinished else [], iter(self.batches.get, None)):
            with self._lock:
                if results is not self._results:
                    return
                self._current = batch
            is_interrupted = False
            try:
                self._handle(unpack(batch[1])[len(results) :], results)
            except Interrupted:
                is_interrupted = True
            with self._lock:
                if results is not self._results:
                    return
                self._current = None
            if is_interrupted:
                cause = "its async handler was cancelled, or its event loop has ended; unhandled messages were not acknowledged"
                self._fail_route(cause)
                _runtime.runtime().finish(batch[0], {"error": cause, "closed": True})
            else:
                _runtime.runtime().finish(batch[0], *answer_of(results, batch[1]))
            results.clear()

    def _handle(self, messages: list[Message], results: list[Result]) -> None:
        def resolve(result: object) -> object:
            if type(result) is dict or not inspect.isawaitable(result):
                return result
            return run_handler(result, self._loop, lambda: results is not self._results)

        handler = self._handler or _one_by_one(self._batch_handler, messages, resolve)
        for message in messages:
            if results is not self._results:
                return
            try:
                result = handler(message)
                # The common results are handled without a call.
                if type(result) is bytes and message._metadata is None:
                    results.append(result)
                elif type(result) is Message and result._block is message._block and result._metadata is None and result._payload:
                    results.append(result._payload)
                else:
                    results.append(published_by(resolve(result), message))
            except Interrupted:
                raise
            except BaseException as error:
                results.append(failure_of(error))


def _one_by_one(batch_handler: BatchHandler | None, messages: list[Message], resolve: Callable[[object], object]) -> Handler:
    """Calls the batch handler, and returns a handler that gives its results in turn."""
    assert batch_handler
    try:
        returned = resolve(batch_handler(messages.copy())) if messages else []
        if isinstance(returned, BaseException):
            raise returned
        values = iter(one_for_each(returned, messages, "a batch handler"))
    except Interrupted:
        raise
    except BaseException as error:
        values = iter([error] * len(messages))
    return lambda _: next(values)
