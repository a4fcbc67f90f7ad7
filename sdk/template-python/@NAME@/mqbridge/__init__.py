"""Runs the classes of an mqbridge plugin as a child of the host. It needs only the standard library.

_errors, _json and _message are the files of mqbridge's Python binding, so a class sees the same messages in both."""

from ._errors import BridgeError, ConfigError, NonRetryableError, RetryableError
from ._message import Message
from ._runner import serve, state_dir

__all__ = ["BridgeError", "ConfigError", "Message", "NonRetryableError", "RetryableError", "serve", "state_dir"]
