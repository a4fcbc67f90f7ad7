"""Runs mqbridge routes, publishers and consumers inside a Python program."""

from ._direct import Consumer, Publisher
from ._errors import BridgeError, ConfigError, NonRetryableError, RetryableError
from ._extensions import register_endpoint, register_middleware, unregister_endpoint, unregister_middleware
from ._message import Message
from ._route import Route, is_shutdown_requested, request_shutdown
from ._runtime import configure, init_logging

__version__ = "0.1.0"
__all__ = [
    "BridgeError",
    "ConfigError",
    "Consumer",
    "Message",
    "NonRetryableError",
    "Publisher",
    "RetryableError",
    "Route",
    "configure",
    "init_logging",
    "is_shutdown_requested",
    "register_endpoint",
    "register_middleware",
    "request_shutdown",
    "unregister_endpoint",
    "unregister_middleware",
]
