"""Connects the package's threads to asyncio event loops."""

import asyncio
import contextlib
import functools
import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from concurrent.futures import Future, wait

from ._runtime import TICK_SECONDS, exiting

_starting = threading.Lock()


class Interrupted(BaseException):
    """A handler was cancelled from outside, or its loop has ended. Its message is not at fault."""


class ResumableIterator[T](AsyncIterator[T]):
    """Unlike an asynchronous generator, it does not end when a wait for an item is cancelled."""

    def __init__(self, next_item: Callable[[], Awaitable[T]]) -> None:
        self._next_item = next_item

    async def __anext__(self) -> T:
        return await self._next_item()


async def result_of[T](future: Future[T]) -> T:
    """Unlike with asyncio.wrap_future, cancelling the wait leaves the future intact for a later call."""
    loop = asyncio.get_running_loop()
    done = asyncio.Event()

    def wake(_: object) -> None:
        with contextlib.suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(done.set)

    future.add_done_callback(wake)
    await done.wait()
    return future.result()


@functools.cache
def _background_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, name="mqbridge asyncio", daemon=True).start()
    return loop


async def _result_or_error(call: Awaitable[object]) -> object:
    try:
        return await call
    except (Exception, SystemExit) as error:
        return error
    except asyncio.CancelledError as error:
        task = asyncio.current_task()
        if task and task.cancelling():
            raise
        return error  # of something that the handler has awaited


def run_handler(call: Awaitable[object], loop: asyncio.AbstractEventLoop | None, is_abandoned: Callable[[], bool]) -> object:
    """Blocks until `call` has finished on `loop`, or on the package's own. Returns its result or exception, or raises Interrupted."""
    is_callers_loop = loop is not None
    with _starting:
        loop = loop or _background_loop()
    coroutine = _result_or_error(call)
    try:
        future = asyncio.run_coroutine_threadsafe(coroutine, loop)
    except RuntimeError:  # the loop is closed
        coroutine.close()
        if asyncio.iscoroutine(call):
            call.close()
        raise Interrupted from None
    while not future.done():
        if loop.is_closed() or (is_callers_loop and exiting.is_set() and not loop.is_running()):
            raise Interrupted
        if is_abandoned():
            future.cancel()
        wait([future], TICK_SECONDS)
    if future.cancelled() or isinstance(future.exception(), KeyboardInterrupt):
        raise Interrupted
    return future.result()
