"""Runs mqbridge routes, publishers and consumers inside a Python program."""

from . import _sqlite  # noqa: F401 (must precede the import of _native)
from ._direct import Consumer, Publisher
from ._errors import BridgeError, ConfigError, IncompleteError, NonRetryableError, RetryableError
from ._extensions import register_endpoint, register_middleware, unregister_endpoint, unregister_middleware
from ._message import Message
from ._route import Route, is_shutdown_requested, request_shutdown
from ._runtime import configure, init_logging
from .config import InputConfig, InputMiddlewareConfig, OutputConfig, OutputMiddlewareConfig, RouteConfig, RouteFileConfig, StepConfig

__version__ = "0.6.0"
__all__ = [
    "BridgeError",
    "ConfigError",
    "Consumer",
    "IncompleteError",
    "InputConfig",
    "InputMiddlewareConfig",
    "Message",
    "NonRetryableError",
    "OutputConfig",
    "OutputMiddlewareConfig",
    "Publisher",
    "RetryableError",
    "Route",
    "RouteConfig",
    "RouteFileConfig",
    "StepConfig",
    "configure",
    "init_logging",
    "is_shutdown_requested",
    "register_endpoint",
    "register_middleware",
    "request_shutdown",
    "unregister_endpoint",
    "unregister_middleware",
]
