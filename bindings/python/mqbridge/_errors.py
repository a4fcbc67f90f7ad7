"""The exceptions of the package."""

import errno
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


OUTAGE_STATUSES = (401, 407, 408, 429, 502, 503, 504, 507)
OUTAGE_CODES = (errno.ENETDOWN, errno.ENETUNREACH, errno.EHOSTUNREACH, errno.ENOSPC, errno.EDQUOT, errno.EIO, errno.EMFILE, errno.ESTALE)
# By name, because their modules may be missing or slow to import.
NETWORK_ERRORS = ("ConnectionError", "TimeoutError", "gaierror", "SSLError", "URLError", "RequestException")


def is_fault_of_network_or_disk(error: OSError) -> bool:
    """Bad data raises an OSError too, such as BadGzipFile or FileNotFoundError. urllib and requests report an HTTP status as one."""
    status = getattr(getattr(error, "response", None), "status_code", getattr(error, "code", None))
    if isinstance(status, int):
        return status in OUTAGE_STATUSES
    if isinstance(error, ValueError) and type(error).__name__ != "SSLCertVerificationError":
        return False
    return error.errno in OUTAGE_CODES or any(base.__name__ in NETWORK_ERRORS for base in type(error).__mro__)


def may_be_outage(error: BaseException) -> bool:
    """Whether the network or a disk has failed, or it was raised `from` such an error."""
    cause: BaseException | None = error
    for _ in range(8):  # causes can form a cycle
        if cause is None or isinstance(cause, RetryableError | NonRetryableError):
            return False
        if isinstance(cause, OSError):
            return is_fault_of_network_or_disk(cause)
        cause = cause.__cause__
    return False


def describe(error: BaseException) -> str:
    """The exception, then the frames outside this package. The first line is what a list of dead letters shows."""
    frames = [one for one in traceback.extract_tb(error.__traceback__) if not one.filename.startswith(__file__.removesuffix("errors.py"))]
    summary = traceback.format_exception_only(error)[-1].strip()
    return f"{summary}\nTraceback (most recent call last):\n{''.join(traceback.format_list(frames))}".rstrip() if frames else summary
