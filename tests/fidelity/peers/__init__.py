"""Each protocol's usual client as the sender and the receiver of a `Message`. The module's name is the endpoint's type.

Each module has:

    start_server()            A context manager for the server, or for a directory.
    Sender(server, name)      Creates the queue `name`, where an administrator would.
        input                 The endpoint that reads it, with only the options that it needs.
        stores                Whether a message can be sent before the route runs.
        send(message)
    Receiver(server, name)
        output
        poll()                Returns the new messages, and does not wait for one.

Both have close(). EnvelopeSender and EnvelopeReceiver are those of `format: envelope`."""

import contextlib
import pathlib
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "replies"))  # for its package `clients`


@contextlib.contextmanager
def scratch_directory():
    with tempfile.TemporaryDirectory(prefix="mqb-fidelity-") as path:
        yield pathlib.Path(path)


def text_pairs(headers):
    return [(name, value.decode()) for name, value in headers]


def byte_pairs(headers):
    return [(name, value.encode() if isinstance(value, str) else value) for name, value in headers]
