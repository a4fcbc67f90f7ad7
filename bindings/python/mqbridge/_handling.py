"""Calls the handlers of a route for one batch."""

import inspect
import math
import queue
import sys
import threading
import time
import traceback
from collections.abc import Callable, Sequence
from typing import Any

from . import _runtime
from ._errors import RetryableError, describe
from ._message import Message, Parts, as_message, pack, parts_of, unpack
from ._runtime import Header

Outcome = int | dict[str, str]
Handler = Callable[[Message], object]
BatchHandler = Callable[[list[Message]], Sequence[object]]


def failure_of(error: BaseException) -> dict[str, str]:
    return {"retry" if isinstance(error, RetryableError) else "reject": describe(error).encode(errors="replace").decode()}


def require_plain_function(function: object) -> None:
    if not callable(function) or inspect.iscoroutinefunction(function):
        raise TypeError("a handler must be a plain function; to await something, call asyncio.run in it")


def published_by(result: object, message: Message) -> Sequence[bytes | None]:
    if result is None:
        return ()
    if isinstance(result, list | tuple) and (not result or isinstance(result[0], Message)):
        return pack(as_message(one) for one in result)
    return parts_of(as_message(result, message))


def one_for_each(results: Any, messages: list[Message], who: str) -> Sequence[object]:
    if not isinstance(results, list | tuple) or len(results) != len(messages):
        found = len(results) if isinstance(results, list | tuple) else type(results).__name__
        raise TypeError(f"{who} must return a list with one item for each of the {len(messages)} messages, not {found}")
    return results


class Workers:
    """Daemon threads. One is added whenever all are busy."""

    def __init__(self) -> None:
        self._tasks: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self._idle = threading.Semaphore(0)

    def submit(self, task: Callable[[], None]) -> None:
        if not self._idle.acquire(blocking=False):
            threading.Thread(target=self._work, name="mqbridge handler", daemon=True).start()
        self._tasks.put(task)

    def _work(self) -> None:
        while True:
            self._tasks.get()()
            self._idle.release()


class Batch:
    """If a call takes too long, its thread is left behind and another one continues with the next message."""

    def __init__(
        self, job: Header, parts: Parts, handler: Handler | None, batch_handler: BatchHandler | None, timeout: float | None
    ) -> None:
        self._job, self._parts, self._handler, self._batch_handler = job, parts, handler, batch_handler
        self._timeout: float | None = math.inf if timeout is None else timeout  # None once it has ended
        self._results: list[Sequence[bytes | None] | dict[str, str]] = []  # replaced when a thread is left behind
        self._thread, self._seen, self._seen_at = 0, -1, 0.0
        self._lock = threading.Lock()

    def start(self) -> None:
        results = self._results
        try:
            _workers.submit(lambda: self._run(results))
        except RuntimeError as error:
            self._timeout = None
            _runtime.runtime().finish(self._job, {"error": str(error)})
        _running.add(self)

    def abandon(self, handle: int) -> None:
        """If its route has this handle, no further message is handled."""
        with self._lock:
            if self._job["handle"] == handle:
                self._results, self._timeout = [], None

    def _run(self, results: list[Sequence[bytes | None] | dict[str, str]]) -> None:
        self._thread = threading.get_ident()
        messages = unpack(self._parts[3 * len(results) :])
        handler = self._handler or self._call_batch_handler(messages)
        for message in messages:
            if results is not self._results:
                return
            try:
                result = handler(message)
                results.append(parts_of(result) if type(result) is Message else published_by(result, message))
            except BaseException as error:
                results.append(failure_of(error))
        with self._lock:
            if results is self._results:
                self._finish()

    def _call_batch_handler(self, messages: list[Message]) -> Handler:
        """Returns a handler that gives its results one by one."""
        try:
            assert self._batch_handler
            values = iter(one_for_each(self._batch_handler(messages.copy()), messages, "a batch handler") if messages else ())
        except BaseException as error:
            values = iter([error] * len(messages))

        def next_result(_: Message) -> object:
            if isinstance(value := next(values), BaseException):
                raise value.with_traceback(frames.setdefault(id(value), value.__traceback__))
            return value

        frames: dict[int, Any] = {}  # raising an exception again would extend its traceback
        return next_result

    def _finish(self) -> None:
        outcomes: list[Outcome] = []
        parts: Parts = []
        for result in self._results:
            if isinstance(result, dict):
                outcomes.append(result)
            else:
                outcomes.append(len(result) // 3)
                parts += result
        self._timeout = None
        _runtime.runtime().finish(self._job, {"outcomes": outcomes}, parts)

    def check_progress(self, now: float) -> bool:
        """False once there is nothing more to watch."""
        with self._lock:
            if self._timeout is None:
                return False
            if self._seen != len(self._results):
                self._seen, self._seen_at = len(self._results), now
            elif now - self._seen_at > self._timeout and self._seen < len(self._parts) // 3:
                frame = sys._current_frames().get(self._thread)
                stack = "".join(traceback.format_stack(frame)[-8:]) if frame else ""
                failure = {"reject": f"has not returned within {self._timeout:g} s\n{stack}"}
                self._results = self._results[: self._seen] + [failure] * (1 if self._handler else len(self._parts) // 3 - self._seen)
                self.start()
            return True


def abandon_batches(handle: int) -> None:
    for batch in list(_running):
        batch.abandon(handle)


def _watch() -> None:
    now = time.monotonic()
    _running.difference_update([batch for batch in list(_running) if not batch.check_progress(now)])


_workers = Workers()
_running: set[Batch] = set()  # only the dispatching thread uses it
_runtime.on_tick.append(_watch)
