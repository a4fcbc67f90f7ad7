"""Routes."""

import asyncio
import contextlib
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, wait
from typing import Any, Self

from . import _extensions, _runtime
from ._asyncio import result_of
from ._errors import BridgeError, ConfigError, IncompleteError, NonRetryableError
from ._handling import BatchHandler, Handler, Worker, require_function
from ._message import Message, Parts
from ._runtime import Header, StrPath, runtime

CLOSE_SECONDS = 5  # for the `close` methods of a route's endpoints and middlewares
DEPLOY_SECONDS = 5  # how long Ctrl-C waits for a route that is still starting

_running: dict[int, Route] = {}  # by handle
_shutdown = threading.Event()


class Route:
    """One route. Its configuration is checked when it starts, and it can be started once."""

    def __init__(self, source: Header) -> None:
        self._source = source
        self._handler: Handler | None = None
        self._batch_handler: BatchHandler | None = None
        self._by_kind: dict[str, Callable[[Any], object]] = {}
        self._handle, self._name, self._failure, self._wants_stop = 0, "", "", False
        self._lock = threading.RLock()  # a signal handler may call `stop`
        self._deployed: Future[Header] = Future()
        self._ended: Future[Header] = Future()
        self._loop: asyncio.AbstractEventLoop | None = None  # of async handlers
        self._workers: dict[int, Worker] = {}
        self._closing: list[threading.Thread] = []
        self.handler_timeout: float | None = 60
        """The seconds after which a handler that has not returned fails its message permanently. None or 0 means no limit."""

    @classmethod
    def from_file(cls, path: StrPath, name: str | None = None) -> Self:
        """`name` selects a route, and may be left out if the file has only one."""
        return cls(_runtime.file_source(path, name))

    @classmethod
    def from_str(cls, text: str, name: str | None = None) -> Self:
        return cls(_runtime.source_of(text, "route.yaml", name))

    @classmethod
    def from_config(cls, config: Mapping[str, Any], name: str | None = None) -> Self:
        return cls(_runtime.config_source(config, name))

    def with_handler(self, handler: Handler) -> Self:
        """Calls it for each message that no handler of a kind takes, and publishes what it returns."""
        self._check_handler(handler, self._batch_handler)
        self._handler = handler
        return self

    def add_handler(self, kind: str, handler: Callable[[Any], object]) -> Self:
        """Calls it with the parsed JSON of each message whose metadata has this `kind`."""
        self._check_handler(handler, self._batch_handler)
        self._by_kind[kind] = handler
        return self

    def with_batch_handler(self, handler: BatchHandler) -> Self:
        """Calls it with each batch. It returns a list with a result or an exception for each message."""
        self._check_handler(handler, self._handler or self._by_kind)
        self._batch_handler = handler
        return self

    def start(self) -> None:
        """Returns once the route runs in the background. Raises ConfigError."""
        with self._stopping_on_interrupt():
            self._deploy()

    def run(self) -> None:
        with self._stopping_on_interrupt():
            self._deploy()
            self._join()

    def replay(self) -> dict[str, Any]:
        """Instead of reading the input, sends the route's dead letters through it once. Returns the final status."""
        self._source = self._source | {"replay": True}
        self.run()
        return self.status()

    def join(self) -> None:
        """Waits for the end, and raises BridgeError if the route has failed or is incomplete. Ctrl-C stops it first."""
        with self._stopping_on_interrupt():
            self._join()

    def stop(self) -> None:
        """Asks the route to finish what is in flight and end. It does not wait."""
        self._wants_stop = True
        self._control("stop")

    def pause(self) -> None:
        self._control("pause")

    def resume(self) -> None:
        self._control("resume")

    def status(self) -> dict[str, Any]:
        """The state, its cause and the counters, as `mqbridge status --json` names them. `losses` says what has not arrived."""
        return self._control("status")

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self.stop()
        self._wait() if kind else self.join()

    async def start_async(self) -> None:
        """Like `start`, but async handlers run on the caller's event loop."""
        self._request_deployment(asyncio.get_running_loop())
        await self._await_or_stop(self._deployed)
        self._check_deployment()

    async def run_async(self) -> None:
        """Cancelling it stops the route, and waits for what is in flight."""
        await self.start_async()
        await self._await_or_stop(self._ended)
        await self.join_async()

    async def replay_async(self) -> dict[str, Any]:
        self._source = self._source | {"replay": True}
        await self.run_async()
        return self.status()

    async def join_async(self) -> None:
        """Cancelling it leaves the route running."""
        self._require_started()
        self._check_end(await self._wait_async())

    async def __aenter__(self) -> Self:
        await self.start_async()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self.stop()
        status = await self._wait_async()
        if kind is None:
            self._check_end(status)

    async def _await_or_stop(self, future: Future[Header]) -> None:
        try:
            await result_of(future)
        except asyncio.CancelledError:
            self.stop()
            await self._wait_async()
            raise

    async def _wait_async(self) -> Header:
        await result_of(self._ended)
        return await asyncio.to_thread(self._wait)

    @contextlib.contextmanager
    def _stopping_on_interrupt(self) -> Iterator[None]:
        try:
            yield
        except KeyboardInterrupt:
            self.stop()
            if wait([self._deployed], DEPLOY_SECONDS).done:  # never, if the interrupt preceded the request
                self._wait()
            raise

    def _deploy(self) -> None:
        self._request_deployment(None)
        self._check_deployment()

    def _request_deployment(self, loop: asyncio.AbstractEventLoop | None) -> None:
        if not isinstance(self.handler_timeout, int | float | None) or (self.handler_timeout or 0) < 0:
            raise TypeError("handler_timeout must be a number of seconds, or None")
        with self._lock:
            if self._handle:
                raise BridgeError("the route has been started already")
            self._handle = next(runtime().numbers)
        self._loop = loop
        _running[self._handle] = self
        has_handler = bool(self._handler or self._batch_handler or self._by_kind)
        request = {"op": "deploy", "handle": self._handle, "has_handler": has_handler} | self._source
        try:
            runtime().request(request, self._on_deployed)
        except Exception as error:
            self._on_ended({"state": "failed", "cause": str(error)})
            raise

    def _check_deployment(self) -> None:
        if mistakes := self._deployed.result().get("error"):
            raise ConfigError(mistakes)

    def _join(self) -> None:
        self._require_started()
        if self._loop and self._loop is asyncio._get_running_loop():
            raise BridgeError("join would block the event loop of the route's handlers; await join_async instead")
        self._check_end(self._wait())

    def _require_started(self) -> None:
        if not self._handle:
            raise BridgeError("the route has not been started")

    def _check_end(self, status: Header) -> None:
        if status["state"] == "failed":
            raise BridgeError(f"{self._name or 'the route'} has failed: {status['cause']}")
        if status["state"] == "completed" and status["losses"] and not self._source.get("replay"):
            raise IncompleteError(f"{self._name or 'the route'}: not everything arrived: {status['losses']}")

    def _check_handler(self, handler: object, conflict: object) -> None:
        require_function(handler)
        if self._handle:
            raise BridgeError("add handlers before the route starts")
        if conflict:
            raise BridgeError("a route has either a batch handler or handlers for single messages")

    def _control(self, operation: str) -> Header:
        with self._lock:
            if self._ended.done():
                return self._ended.result()
            return runtime().send({"op": operation, "handle": self._handle}) if self._name else {"state": "starting", "cause": ""}

    def _wait(self) -> Header:
        status, deadline = self._ended.result(), time.monotonic() + CLOSE_SECONDS
        for thread in self._closing:
            thread.join(max(0.0, deadline - time.monotonic()))
        return status

    def _begin_closing(self) -> Callable[[], object]:
        self.stop()
        return self._wait

    def _fail(self, cause: str) -> None:
        self._failure = self._failure or cause
        self.stop()

    def _dispatch_by_kind(self, message: Message) -> object:
        kind = message.metadata.get("kind")
        if handler := self._by_kind.get(kind or ""):
            return handler(message.json())
        if self._handler:
            return self._handler(message)
        raise NonRetryableError(f"no handler for the kind {kind!r}" if kind else 'the message has no "kind" metadata')

    def _on_deployed(self, result: Header, _: Parts) -> None:
        if "error" in result:
            self._on_ended({"state": "failed", "cause": result["error"]})
        else:
            self._name = result["name"]
            runtime().routes.add(self)
            _extensions.watch_route(self._name, self._fail)
            if self._wants_stop or _shutdown.is_set():
                self.stop()
        self._deployed.set_result(result)

    def _on_ended(self, status: Header) -> None:
        del _running[self._handle]
        for worker in self._workers.values():
            worker.end()
        runtime().routes.discard(self)
        self._closing = _extensions.close_instances(self._name)
        with self._lock:
            runtime().send({"op": "release", "handle": self._handle})
            self._ended.set_result(status | {"state": "failed", "cause": self._failure} if self._failure else status)


def request_shutdown() -> bool:
    """Stops every route, including those that start later. True only the first time. A signal handler may call it."""
    is_first = not _shutdown.is_set()
    _shutdown.set()
    for route in list(_running.values()):
        route.stop()
    return is_first


def is_shutdown_requested() -> bool:
    return _shutdown.is_set()


def _handle(job: Header, parts: Parts) -> None:
    route = _running[job["handle"]]
    if job["worker"] not in route._workers:
        handler = route._dispatch_by_kind if route._by_kind else route._handler
        route._workers[job["worker"]] = Worker(handler, route._batch_handler, route.handler_timeout or None, route._loop, route._fail)
    route._workers[job["worker"]].batches.put((job, parts))


def _watch_handlers() -> None:
    now = time.monotonic()
    for route in list(_running.values()):
        try:
            for worker in route._workers.values():
                worker.check_progress(now)
        except RuntimeError as error:
            route._fail(f"a handler has not returned, and no thread can take its place: {error}")


_runtime.on_tick.append(_watch_handlers)
_runtime.receivers.update(handle=_handle, ended=lambda packet, _: _running[packet["handle"]]._on_ended(packet["status"]))
