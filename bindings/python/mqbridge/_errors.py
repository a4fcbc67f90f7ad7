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


STATUSES_THAT_NAME_THE_MESSAGE = (400, 409, 413, 415, 422)


def may_be_outage(error: BaseException) -> bool:
    """Whether it is an I/O error, or was raised `from` one. The HTTP errors of urllib and requests are judged by their status."""
    cause: BaseException | None = error
    for _ in range(8):  # causes can form a cycle
        if cause is None or isinstance(cause, RetryableError | NonRetryableError):
            return False
        if isinstance(cause, OSError):
            status = getattr(getattr(cause, "response", None), "status_code", getattr(cause, "code", None))
            return status not in STATUSES_THAT_NAME_THE_MESSAGE and not isinstance(cause, ValueError)
        cause = cause.__cause__
    return False


def describe(error: BaseException) -> str:
    """The exception, then the frames outside this package. The first line is what a list of dead letters shows."""
    frames = [one for one in traceback.extract_tb(error.__traceback__) if not one.filename.startswith(__file__.removesuffix("errors.py"))]
    summary = traceback.format_exception_only(error)[-1].strip()
    return f"{summary}\nTraceback (most recent call last):\n{''.join(traceback.format_list(frames))}".rstrip() if frames else summary
