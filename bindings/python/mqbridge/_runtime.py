"""The one bridge of the process, and the thread that dispatches its packets. That thread runs no code of the application."""

import atexit
import base64
import contextlib
import itertools
import json
import logging
import os
import pathlib
import queue
import threading
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Literal, Protocol

from . import _native, _sqlite
from ._errors import BridgeError
from ._message import Parts

Header = dict[str, Any]
Receiver = Callable[[Header, Parts], None]
StrPath = str | os.PathLike[str]

logger = logging.getLogger("mqbridge")
LEVELS = {"debug": 1, "info": 2, "warn": 3, "warning": 3, "error": 4}
# What the errors of the bridge tell their reader to call.
SPELLINGS = {
    "plugin_dirs": "configure(plugin_dirs=[...])",
    "state_dir": "configure(state_dir=...)",
    "log": "init_logging(...) and the module logging",
    "edition": "configure(edition=2)",
    "dialect": 'configure(dialect="mq-bridge")',
}
TICK_SECONDS = 0.1
exiting = threading.Event()

# Other modules add to these.
receivers: dict[str, Receiver] = {}  # by operation
on_tick: list[Callable[[], None]] = []

_options: Header = {"log_level": LEVELS["info"], "plugin_dirs": [], "spellings": SPELLINGS}
_starting = threading.RLock()
_started: list[Runtime] = []  # at most one


class Closable(Protocol):
    def _begin_closing(self) -> Callable[[], object]:
        """Returns a function that waits for the end."""


class Runtime:
    def __init__(self) -> None:
        defaults = {"package": str(pathlib.Path(__file__).parent), "state_dir": os.environ.get("MQB_STATE_DIR")}
        try:
            self._session = _native.open(json.dumps(defaults | _options).encode())
        except RuntimeError as error:
            raise BridgeError(str(error)) from None
        self.numbers = itertools.count(1)
        self.routes: set[Closable] = set()
        self.endpoints: set[Closable] = set()
        self._requests: dict[int, Receiver] = {}
        self._is_closed, self._process = False, os.getpid()
        self._thread = threading.Thread(target=self._dispatch, name="mqbridge", daemon=True)
        self._log: queue.Queue[tuple[int, str] | None] = queue.Queue(10_000)
        self._log_thread = threading.Thread(target=self._write_log, name="mqbridge log", daemon=True)
        self._thread.start()
        self._log_thread.start()
        atexit.register(self._close)

    def send(self, header: Header, parts: Parts | None = None) -> Header:
        if os.getpid() != self._process:
            raise BridgeError('mqbridge cannot be used after a fork; use the "spawn" method of multiprocessing')
        try:
            return _decode(_native.send(self._session, json.dumps(header), parts or []))
        except RuntimeError as error:
            raise BridgeError(str(error)) from None

    def request(self, header: Header, on_result: Receiver, parts: Parts | None = None) -> None:
        """`on_result` runs on the dispatching thread, before any later packet is delivered."""
        number = next(self.numbers)
        self._requests[number] = on_result
        self.send(header | {"request": number}, parts)

    def finish(self, job: Header, result: Header, parts: Parts | None = None) -> None:
        if "error" in result:
            result["error"] = result["error"].encode(errors="replace").decode()
        with contextlib.suppress(BridgeError):  # the application is exiting
            self.send({"op": "finish", "job": job["job"]} | result, parts)

    def _write_log(self) -> None:
        """A logging handler may block, or use a publisher."""
        while entry := self._log.get():
            logger.log(entry[0], "%s", entry[1])

    def _dispatch(self) -> None:
        while not self._is_closed:
            if packet := _native.receive(self._session, TICK_SECONDS):
                self._deliver(_decode(packet[0]), packet[1])
            for tick in on_tick:
                tick()

    def _deliver(self, header: Header, parts: Parts) -> None:
        try:
            if header["op"] == "result":
                self._requests.pop(header["request"])(header, parts)
            elif header["op"] == "log":
                place = "".join(f"{header[key]}: " for key in ("route", "endpoint") if header[key])
                with contextlib.suppress(queue.Full):
                    self._log.put_nowait((min(10 * header["level"], logging.ERROR), place + header["text"]))
            else:
                receivers[header["op"]](header, parts)
        except Exception as error:  # such as a thread that cannot be started
            if "job" in header:
                self.finish(header, {"error": str(error)})
            else:
                logger.exception("cannot handle %s", header["op"])

    def _close(self) -> None:
        """Daemon threads still run at this point, so the routes can finish what is in flight."""
        if os.getpid() != self._process:
            return
        exiting.set()
        try:
            for group in (self.routes, self.endpoints):  # handlers may use publishers until their routes have stopped
                for wait in [one._begin_closing() for one in list(group)]:
                    wait()
        finally:
            self._is_closed = True
            _native.close(self._session)
            self._thread.join()
            for on_result in list(self._requests.values()):  # of other daemon threads
                with contextlib.suppress(BridgeError):
                    on_result({"error": "the application is exiting"}, [])
            with contextlib.suppress(queue.Full):
                self._log.put_nowait(None)
            self._log_thread.join(1)


def _decode(text: bytes) -> Header:
    header: Header = json.loads(text.decode(errors="replace"))
    return header


def runtime() -> Runtime:
    with _starting:
        if not _started:
            _started.append(Runtime())
        return _started[0]


def configure(
    *,
    state_dir: StrPath | None = None,
    plugin_dirs: Iterable[StrPath] = (),
    dialect: Literal["mq-bridge"] | None = None,
    edition: Literal[2] | None = None,
) -> None:
    """Sets where positions and dead letters are stored, and where plugins are searched first. Call it before anything else of the package.

    `dialect` reads every configuration as mq-bridge's. `edition` lets routes start that an earlier release has run with this state."""
    if _started:
        raise BridgeError("call configure before the first route, publisher, consumer or registration")
    if dialect not in (None, "mq-bridge"):
        raise ValueError(f'dialect must be "mq-bridge" or be left out, not {dialect!r}')
    if edition not in (None, 2):
        raise ValueError(_edition_refusal(edition))
    if dialect is not None:
        _options["dialect"] = dialect
    if edition is not None:
        _options["edition"] = int(edition)
    _options["plugin_dirs"] = [os.fspath(path) for path in plugin_dirs]
    if state_dir is not None:
        _options["state_dir"] = os.fspath(state_dir)


def _edition_refusal(edition: object) -> str:
    if edition != 1:
        return f"edition must be 2 or be left out, not {edition!r}"
    return (
        "edition 1 is no longer supported; first make the application run under release 0.5.0 with configure(edition=2). "
        "That release's `mqbridge upgrade --write` converts route files"
    )


def init_logging(level: str = "warning") -> None:
    """Sets the level of the logger `mqbridge`. For `debug`, call it before anything else of the package."""
    if level.lower() not in LEVELS:
        raise ValueError(f"the level must be debug, info, warning or error, not {level!r}")
    _options["log_level"] = min(LEVELS[level.lower()], LEVELS["info"])
    logger.setLevel(10 * LEVELS[level.lower()])


def source_of(text: str, file: str, name: str | None) -> Header:
    _sqlite.warn_of_second_copy(text)
    return {"text": text, "file": file, "name": name}


def file_source(path: StrPath, name: str | None) -> Header:
    content = pathlib.Path(path).read_bytes()
    _sqlite.warn_of_second_copy(content.replace(b"\0", b"").decode("latin-1"))  # it looks for an ASCII word, also in UTF-16
    return {"base64": base64.b64encode(content).decode(), "file": os.fspath(path), "name": name}


def config_source(config: Mapping[str, Any], name: str | None) -> Header:
    return source_of(json.dumps(dict(config), default=os.fspath, indent=1), "config.json", name)
