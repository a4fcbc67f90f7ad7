"""Endpoints and middlewares that are written in Python."""

import json
import queue
import threading
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from concurrent.futures import Future
from typing import Any

from . import _runtime
from ._errors import BridgeError, NonRetryableError, RetryableError, describe, may_be_outage
from ._handling import Outcome, failure_of, one_for_each
from ._message import Message, Parts, as_message, pack, parts_of, unpack
from ._runtime import Header, logger, runtime

Factory = Callable[[str, dict[str, Any]], object]

MOST_UNCOMMITTED = 1024  # batches of an input, which wait behind one that is being retried
UNFINISHED = (Awaitable, Generator, AsyncGenerator, Future)

_factories: dict[tuple[str, str], Factory | None] = {}  # by kind and name; None once it is unregistered
_acknowledges: dict[tuple[str, str], bool] = {}  # as declared to the bridge, which never removes a type
_instances: dict[int, Instance] = {}
_watchers: dict[str, Callable[[str], None]] = {}  # by the name of a route


def _register(kind: str, name: str, factory: Factory, acknowledges: bool = True) -> None:
    if not callable(factory):
        raise TypeError("the factory must be callable as factory(route_name, config)")
    if _factories.get((kind, name)):
        raise BridgeError(f'the {kind} "{name}" is already registered: use another name')
    if (kind, name) not in _factories:
        runtime().send({"op": f"register_{kind}", "name": name, "acknowledges": acknowledges})
    if _acknowledges.setdefault((kind, name), acknowledges) != acknowledges:
        raise BridgeError(f'the {kind} "{name}" was registered with another value of acknowledges: use another name')
    _factories[kind, name] = factory


def _unregister(kind: str, name: str) -> bool:
    if not _factories.get((kind, name)):
        return False
    _factories[kind, name] = None
    return True


def register_endpoint(name: str, factory: Factory, *, acknowledges: bool = True) -> None:
    """`factory(route_name, config)` returns an object with `receive_batch` or `send_batch`, and optionally `commit` and `close`.

    Pass `acknowledges=False` for an input that never redelivers, such as one without `commit`. Its routes are at most once.
    """
    _register("endpoint", name, factory, bool(acknowledges))


def register_middleware(name: str, factory: Factory) -> None:
    """`factory(route_name, config)` returns an object with `on_receive` or `on_send`, and optionally `close`."""
    _register("middleware", name, factory)


def unregister_endpoint(name: str) -> bool:
    return _unregister("endpoint", name)


def unregister_middleware(name: str) -> bool:
    return _unregister("middleware", name)


class Instance:
    """One object of the application, and the thread on which all of its methods are called."""

    def __init__(self, first_job: Header) -> None:
        self.route, self._type = first_job["route"], first_job["type"]
        self._target: Any = None
        self._uncommitted: dict[int, tuple[int, str | None]] = {}  # the size and the disposition of each batch, oldest first
        self._is_closing, self._broken = False, ""
        self.jobs: queue.SimpleQueue[tuple[Header, Parts] | None] = queue.SimpleQueue()
        self.thread = threading.Thread(target=self._serve, name=f"mqbridge {self._type}", daemon=True)
        self.thread.start()

    def close(self) -> None:
        self._is_closing = True
        self.jobs.put(None)

    def _serve(self) -> None:
        while item := self.jobs.get():
            job, parts = item
            if self._is_closing and job["op"] != "commit":
                continue
            try:
                runtime().finish(job, *self._perform(job, parts))
            except BaseException as error:
                # An endpoint's exception is taken for an outage, and a middleware's for a fault of the messages.
                is_permanent = (
                    not isinstance(error, RetryableError) if job["op"].startswith("on_") else isinstance(error, NonRetryableError)
                )
                if is_permanent and job["op"] == "receive_batch":
                    self._fail(describe(error))
                header = {"error": describe(error), "permanent": is_permanent and self._target is not None}
                runtime().finish(job, header | {"unavailable": job["op"].startswith("on_") and may_be_outage(error)})
        try:
            self._uncommitted = {batch: (size, disposition or "nack") for batch, (size, disposition) in self._uncommitted.items()}
            self._commit_in_order()
        except Exception:
            logger.exception("%s: %s: commit has failed", self.route, self._type)
        try:
            getattr(self._target, "close", lambda: None)()
        except Exception:
            logger.exception("%s: %s: close has failed", self.route, self._type)

    def _fail(self, text: str) -> None:
        """A route that is not watched yet retries the job, and gets here again."""
        if watcher := _watchers.get(self.route):
            watcher(f"{self._type}: {text}")

    def _create(self, job: Header) -> None:
        is_middleware = job["op"].startswith("on_")
        needed = ("on_receive", "on_send") if is_middleware else (job["op"],)
        try:
            factory = _factories["middleware" if is_middleware else "endpoint", self._type]
            if not factory:
                raise NonRetryableError("it has been unregistered")
            made = factory(job["name"], json.loads(job["options"]) or {})
            if not any(callable(getattr(made, name, None)) for name in needed):
                raise NonRetryableError(f"its factory has returned a {type(made).__name__}, which has no method {' or '.join(needed)}")
        except (NonRetryableError, TypeError, LookupError, ValueError) as error:
            self._fail(describe(error))
            raise
        if not hasattr(made, job["op"]):
            logger.warning("%s: %s has no method %s, so it has no effect on this side of the route", self.route, self._type, job["op"])
        if job["op"] == "receive_batch" and not hasattr(made, "commit") and _acknowledges["endpoint", self._type]:
            remedy = "add commit, or register it with acknowledges=False"
            logger.warning("%s: %s has no method commit, so delivery is at most once; %s", self.route, self._type, remedy)
        self._target = made

    def _perform(self, job: Header, parts: Parts) -> tuple[Header, Parts]:
        if self._target is None:
            self._create(job)
        match job["op"]:
            case "receive_batch":
                return self._receive(job)
            case "commit":
                if job["batch"] in self._uncommitted:
                    self._uncommitted[job["batch"]] = (self._uncommitted[job["batch"]][0], "ack" if job["ack"] else "nack")
                self._commit_in_order()
                return {}, []
            case "send_batch":
                return {"outcomes": _send_outcomes(self._call("send_batch", unpack(parts)), len(parts) // 3)}, []
        if hook := getattr(self._target, job["op"], None):
            return _apply_hook(hook, job["op"], unpack(parts))
        return {}, parts

    def _call(self, method: str, argument: object) -> object:
        result = getattr(self._target, method)(argument)
        if any(isinstance(one, UNFINISHED) for one in (result if isinstance(result, list | tuple) else [result])):
            mistake = f"{method} must be a plain function that returns when its work is done; to await something, call asyncio.run in it"
            self._fail(mistake)
            raise TypeError(mistake)
        return result

    def _receive(self, job: Header) -> tuple[Header, Parts]:
        if self._broken:
            raise NonRetryableError(self._broken)
        if len(self._uncommitted) >= MOST_UNCOMMITTED:
            return {}, []
        try:
            values = self._target.receive_batch(job["max"])
        except StopIteration:
            return {"end": True}, []
        try:
            if not isinstance(values, list | tuple | None):
                raise TypeError(f"found a {type(values).__name__}")
            parts = pack(as_message(value) for value in values or ())
        except (TypeError, ValueError) as error:  # a later commit would acknowledge these messages
            self._broken = f"receive_batch must return a list of messages, or None: {error}"
            raise NonRetryableError(self._broken) from None
        if parts:
            self._uncommitted[job["job"]] = (len(parts) // 3, None)
        return {}, parts

    def _commit_in_order(self) -> None:
        """`commit` is not told which batch it is for, so it gets them in the order of `receive_batch`."""
        for batch, (size, disposition) in list(self._uncommitted.items()):
            if disposition is None:
                return
            if hasattr(self._target, "commit"):
                self._call("commit", [disposition] * size)
            del self._uncommitted[batch]


def _send_outcomes(result: object, count: int) -> list[Outcome]:
    """An exception that `send_batch` returns fails the batch. In a list with an item for each message, it fails that message."""
    items = result if isinstance(result, list | tuple) else [result]
    errors = {index: item for index, item in enumerate(items) if isinstance(item, BaseException)}
    if errors and len(items) != count:
        raise next(iter(errors.values()))
    outcomes: list[Outcome] = [0] * count
    for index, error in errors.items():
        outcomes[index] = failure_of(error, is_transient=not isinstance(error, NonRetryableError))
    return outcomes


def _apply_hook(hook: Callable[[list[Message]], object], name: str, messages: list[Message]) -> tuple[Header, Parts]:
    outcomes: list[Outcome] = []
    parts: Parts = []
    for message, result in zip(messages, one_for_each(hook(messages.copy()), messages, name), strict=True):
        try:
            parts += () if result is None or isinstance(result, BaseException) else parts_of(as_message(result, message))
            outcomes.append(failure_of(result) if isinstance(result, BaseException) else int(result is not None))
        except (TypeError, ValueError) as error:
            outcomes.append(failure_of(error))
    return {"outcomes": outcomes}, parts


def watch_route(route: str, on_failure: Callable[[str], None]) -> None:
    """`on_failure` is called if an endpoint or a middleware of the route can never work."""
    _watchers[route] = on_failure


def has_instances(route: str) -> bool:
    return any(instance.route == route for instance in list(_instances.values()))


def close_instances(route: str) -> list[threading.Thread]:
    """Returns their threads, which end after `close`."""
    _watchers.pop(route, None)
    closing = [_instances.pop(number) for number, one in list(_instances.items()) if one.route == route]
    for instance in closing:
        instance.close()
    return [instance.thread for instance in closing]


def _take_job(job: Header, parts: Parts) -> None:
    if job["instance"] not in _instances:
        _instances[job["instance"]] = Instance(job)
    _instances[job["instance"]].jobs.put((job, parts))


_runtime.receivers.update(dict.fromkeys(("receive_batch", "commit", "send_batch", "on_receive", "on_send"), _take_job))
