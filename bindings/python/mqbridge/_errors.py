"""The exceptions of the package."""

import traceback


class BridgeError(RuntimeError):
    """A route has failed, or an operation cannot be done."""


class ConfigError(BridgeError, ValueError):
    """A configuration is invalid. Each line of the text names one mistake."""


class IncompleteError(BridgeError):
    """A route has read its input to the end, but had a dead letter, a gap or a discarded message."""


class RetryableError(BridgeError):
    """The message may succeed later."""


class NonRetryableError(BridgeError):
    """The message can never succeed."""


def describe(error: BaseException) -> str:
    """The exception, then the frames outside this package. The first line is what a list of dead letters shows."""
    frames = [one for one in traceback.extract_tb(error.__traceback__) if not one.filename.startswith(__file__.removesuffix("errors.py"))]
    summary = traceback.format_exception_only(error)[-1].strip()
    return f"{summary}\nTraceback (most recent call last):\n{''.join(traceback.format_list(frames))}".rstrip() if frames else summary
