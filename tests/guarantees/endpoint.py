"""What an adapter implements, with defaults for a server, for local files and for a peer that the test runs itself."""

import contextlib
import ctypes
import dataclasses
import json
import pathlib
import resource
import shutil
import signal
import ssl
import subprocess
import uuid

import verdict

CLONE_NEWNS = 0x20000
FIRST_PASSWORD = "0123456789abcdef"
SIZE_LIMIT = 20_000  # bytes of a message that a destination is set up to accept


@dataclasses.dataclass(frozen=True)
class NotApplicable:
    """Takes the place of a method whose fault cannot occur."""

    reason: str


NO_POSITION = NotApplicable("the input keeps no position that the source could contradict")
NO_SEQUENCE = NotApplicable("the queue does not number its messages, so no reader can see that one has expired")
NO_HISTORY = NotApplicable("the source stores nothing for this input")
NO_RETENTION = NotApplicable("only the input removes messages")
NAMES_MESSAGE = NotApplicable("the peer's only error is a NACK, which names its message")
ACCEPTS_ALL = NotApplicable("the destination accepts any payload")


def key_of(payload):
    return str(json.loads(payload)["k"])


class Endpoint:
    """One configuration of an endpoint. Each cell gets a new instance, with a new queue called `name`.

    README.md lists the methods that a subclass adds."""

    input_row = output_row = None  # its rows in docs/details/delivery-guarantees.md; a side without one is not tested
    is_main = False  # runs the short faults by default, and not only with MQB_LONG
    is_durable = True  # messages outlive the bridge's process
    can_drain = True
    has_lane_per_key = False  # otherwise all messages share one lane
    has_sparse_offsets = False  # so the size of a gap is an upper bound
    keeps_last_value_only = False
    accepts_when_full = False  # it slows the writer down instead
    extra_repeats = 0  # messages that the input may redeliver besides those in flight
    request_factor = 1  # on the limit of requests during an outage, if an attempt takes several calls
    oversize = 3 * SIZE_LIMIT  # bytes of a message that the output cannot deliver
    stops_at_gap = None  # a pattern for the error, if the input stops the route instead of counting a gap
    snapshot_end = ""  # a log line, if the input repeats what is written during its first snapshot
    requires = ()  # of the route
    long_faults = ()  # short faults that take too long on this server
    known_failures = {}  # the id of an open case, by "SIDE_FAULT"
    apply_in_part = NotApplicable("a request has one message, or is applied as a whole")
    stop_signal = signal.SIGTERM
    data_folder = "data"
    fail_one = NotApplicable("the destination has no error for a single message besides a refusal")
    block_destination = NotApplicable("a single destination has no failure besides that of fail_one")
    holds_behind_failure = False  # it keeps order unasked, so later messages wait for one that keeps failing
    repeats_at_failure = False  # the error of fail_one ends the connection, so messages in flight are repeated
    failure_needs_witness = False  # the error of fail_one could be an outage, so an ordered route waits at it
    refuses_failing = False  # the error of fail_one is permanent
    stops_at_refusal = False  # a permanent error fails the route instead of causing a dead letter
    repeats_whole_request = False  # after a lost connection, so that the server recognizes it
    is_templated = False  # set by `divert`
    grow = NotApplicable("the input keeps no position inside a file or an object")
    unusual_session = NotApplicable("no setting of a session affects the text of values")

    def __init__(self, cell):
        self.cell = cell
        self.server = cell.server
        self.link = cell.link
        self.name = "q" + uuid.uuid4().hex[:12]
        self.path = cell.folder / self.name
        self.arrived = []  # for a `read` that consumes
        self.tls = {}  # the option, in a cell that uses TLS

    def create(self):
        """Creates the queue and the clients. `cell.enterContext` and `cell.addCleanup` close them."""

    def divert(self, number, option, destination, usual=None, **options):
        """Makes the output's option a template that selects another destination for one message."""
        ((kind, config),) = self.output().items()
        template = f"${{expr:n == {number} ? '{destination}' : '{usual or config[option]}'}}"
        self.output = lambda: {kind: config | {option: template} | options}
        self.is_templated = True

    def write_backlog(self, payloads):
        """Like `write`, for many thousand messages."""
        self.write(payloads)

    def other_routes(self):
        return {}

    def secret(self, name="password"):
        return f"${{file:{self.cell.folder / name}}}"

    def login(self):
        return {"username": "bob", "password": self.secret()} | self.tls

    def change_login(self):
        """Makes the server refuse the current secrets, and returns the new ones by name."""
        password = uuid.uuid4().hex[: len(FIRST_PASSWORD)]
        self.set_password(password)
        return {"password": password}

    def cut(self):
        self.link.cut()

    def needs_plain_traffic(self):
        """The link has to recognize messages, so the output must neither compress nor encrypt them."""
        return self.cell.fault.name.startswith("matrix")

    def disconnect_at(self, numbers):
        self.link.is_fatal = verdict.finder_of(numbers)

    def fail_all(self):
        return self.full()

    def stalled(self):
        return self.link.stalled()

    def crash_server(self):
        self.server.stop(*["kill"] * self.server.keeps_all_when_killed)
        self.server.start()

    def server_pid(self):
        return int((self.server.folder / "pid").read_text().split()[0])

    def data(self):
        return (self.server.folder / self.data_folder).resolve()

    def offline(self):
        return self.server.down()

    def back_up(self):
        with self.offline():
            subprocess.run(["cp", "-a", self.data(), self.cell.folder / "backup"], check=True)

    def restore(self):
        with self.offline():
            subprocess.run(["rm", "-r", self.data()], check=True)
            subprocess.run(["mv", self.cell.folder / "backup", self.data()], check=True)

    def use_certificate(self, certificate, key):
        """Both sides present this certificate and trust no other."""
        context = tls_context(ssl.PROTOCOL_TLS_SERVER, certificate, key)

        def handshake(client, server):
            self.negotiate_tls(client, server)
            return context.wrap_socket(client, server_side=True), server

        self.link.handshake = handshake

    def negotiate_tls(self, client, server):
        """The server's part of what the protocol exchanges before the TLS handshake."""


class Local(Endpoint):
    """Its data is in the directory `path`."""

    cut = stalled = disconnect_at = NotApplicable("there is no connection")
    crash_server = server_pid = NotApplicable("there is no server")
    change_login = use_certificate = NotApplicable("there is no login")

    def create(self):
        self.path.mkdir()

    def data(self):
        return self.path

    def offline(self):
        return self.cell.stopped()

    @contextlib.contextmanager
    def full(self):
        """No file of the host can grow."""
        pid = self.cell.host.process.pid
        limits = resource.prlimit(pid, resource.RLIMIT_FSIZE)
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (30, limits[1]))
        yield
        resource.prlimit(pid, resource.RLIMIT_FSIZE, limits)


class Directory(Local):
    """An output of several files. A limit on the size of files concerns single messages, so its outage is a disk that is really full."""

    def create(self):
        super().create()
        if self.cell.fault.name.startswith(("matrix_outage", "matrix_failing_in_outage", "matrix_refused_in_outage")):
            self.mount_small_disk()

    def mount_small_disk(self):
        """In a namespace of this process, so that no mount outlives a test that is killed."""
        if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0 or subprocess.run(["mount", "--make-rprivate", "/"], check=False).returncode != 0:
            self.cell.skipTest("runs if this user can mount a file system")
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", self.path], check=True)
        self.cell.addCleanup(subprocess.run, ["umount", "--lazy", self.path], check=True)

    @contextlib.contextmanager
    def fail_all(self):
        filler = self.path / ".filler"
        with contextlib.suppress(OSError):
            filler.write_bytes(bytes(shutil.disk_usage(self.path).total))
        yield
        filler.unlink()


class Peer(Endpoint):
    """The other side is an application, which runs in the test's process."""

    can_drain = False
    crash_server = server_pid = NotApplicable("there is no server with a state; a peer that ends is a cut connection")
    expire = recreate = restore = NO_HISTORY

    def read(self):
        return list(self.arrived)

    def set_password(self, password):
        self.cell.secrets["password"] = password


def tls_context(protocol, certificate, key):
    context = ssl.SSLContext(protocol)
    context.load_cert_chain(certificate, key)
    context.load_verify_locations(certificate)
    context.verify_mode = ssl.CERT_REQUIRED
    if protocol == ssl.PROTOCOL_TLS_CLIENT:
        context.maximum_version = ssl.TLSVersion.TLSv1_2  # a late session ticket would block the link in a read
    return context


def append_lines(path, lines):
    with open(path, "a") as stream:
        stream.write("".join(line + "\n" for line in lines))


def complete_lines(path):
    try:
        return pathlib.Path(path).read_text().split("\n")[:-1]
    except FileNotFoundError:
        return []
