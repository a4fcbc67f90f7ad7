"""The faults, and the table that says where each applies. A fault is a function of a Cell."""

import collections.abc
import contextlib
import dataclasses
import http.client
import os
import pathlib
import subprocess
import time

import bridge
import growth
import failing_message
import matrix
import mirrors
import promise
import servers
import sessions
import stored_positions
import verdict
from cell import BATCH_SIZE, Journal
from dead_letter_life import dead_letter_expiry, replay_to_failed_branch
from ignored_request import ignored_request
from partial_request import partial_request

OUTAGE_SECONDS = 1.5
NEVER_CONFIRMS = {"null": {}, "steps": [{"delay": {"delay": "1h"}}]}


def limited(config, rate):
    return config | {"steps": [{"limiter": {"messages_per_second": rate}}, *config.get("steps", [])]}


def begin(cell, **changes):
    is_first_run = cell.host is None
    cell.run_route(**changes)
    if is_first_run and cell.side == "input" and not cell.written:
        cell.wait("the snapshot", lambda: cell.endpoint.snapshot_end in cell.host.text)
    cell.transfer(20)


def send_and_await_first(cell, count):
    numbers = cell.send(count)
    cell.wait("the first new message", lambda: numbers & cell.delivered())


def no_fault(cell):
    """The endpoint has the documented capabilities, and a stop in mid-flow neither loses nor repeats a message."""
    endpoint = cell.endpoint
    row = promise.documented_rows(cell.side)[getattr(endpoint, cell.side + "_row")]
    cell.assertEqual(promise.capabilities(cell, cell.side, cell.config(), endpoint.is_durable), row, "docs/details/delivery-guarantees.md")
    begin(cell, input=limited(cell.source.input(), 500))
    if cell.promise.is_lossless and cell.source.can_drain:
        send_and_await_first(cell, 80)
        cell.stop()
        cell.run_route()
    cell.transfer(20)
    cell.verify()


# Crashes and connections


def crash(cell):
    """The host is killed in mid-flow, and again while it holds unacknowledged updates. Newer updates follow each time."""
    begin(cell, input=limited(cell.source.input(), 500))
    send_and_await_first(cell, 60)
    cell.kill()
    witness = Journal(cell) if cell.side == "input" else cell.sink
    if cell.promise.is_lossless and not cell.is_transactional:
        before = len(witness.read())
        cell.launch(output={"fanout": [witness.output(), NEVER_CONFIRMS]})
        cell.send(40)
        if cell.side == "output" and cell.promise.is_once:  # a repeated message leaves no trace
            cell.wait("messages in flight", lambda: cell.status().get("in_flight"))
        else:
            cell.wait("messages in flight", lambda: len(witness.read()) > before)
        cell.kill()
    if cell.source.is_durable:
        cell.send(20)
    cell.run_route()
    cell.transfer(20)
    cell.verify()
    if cell.side == "input":
        cell.verify_ids(witness.envelopes() + cell.sink.envelopes())


def cut(cell):
    """The connection breaks three times, at a random byte of a transfer."""
    begin(cell)
    for _ in range(3):
        if cell.supports("stalled"):
            cell.link.bytes_until_cut = cell.random.randrange(100, 1800)
            cell.send(60)
            cell.wait("the cut", lambda: cell.link.bytes_until_cut is None)
        else:
            send_and_await_first(cell, 60)
            cell.endpoint.cut()
        cell.recover()
    cell.verify()


def server_crash(cell):
    begin(cell, input=limited(cell.source.input(), 200))
    send_and_await_first(cell, 80)
    cell.endpoint.crash_server()
    cell.recover()
    cell.verify()


# Gaps


def verify_gap(cell, is_size_known=False):
    """The route continues exactly, or reports one gap, which it does not report again after a restart."""
    probes = cell.probe()
    cell.wait("the missing messages or a gap", lambda: cell.has_ended() or not cell.missing() or cell.count("source_gaps"))
    if cell.has_ended():
        cell.assertTrue(cell.endpoint.stops_at_gap, "the route has ended")
        cell.assertEqual(cell.host.process.returncode, 1)
        cell.assertRegex(cell.status()["cause"], cell.endpoint.stops_at_gap)
        return
    at_risk = cell.expected | probes
    cell.expected = set()
    cell.transfer(20)
    cell.stop()
    gaps = cell.count("source_gaps")
    reported = cell.count("messages_missed")
    begin(cell)
    cell.stop()
    cell.assertEqual(cell.count("source_gaps"), 0, "gaps after a restart")
    lost = at_risk - cell.delivered()
    if lost or is_size_known:
        cell.assertEqual(gaps, 1 if lost else 0, f"gaps for {len(lost)} lost messages")
    cell.assertLessEqual(gaps, 1, "gaps")
    if reported and is_size_known:
        compare = cell.assertGreaterEqual if cell.endpoint.has_sparse_offsets else cell.assertEqual
        compare(reported, len(lost), "messages_missed")
    cell.assertEqual(cell.dead_letters(), [])
    cell.verify_ids(cell.sink.envelopes())


def retention(cell):
    """The source discards unread messages while the input is connected."""
    begin(cell)
    cell.pause()
    with cell.endpoint.stalled() if cell.supports("stalled") else contextlib.nullcontext():
        for _ in range(3):  # a fetch that is already waiting gets only the first part
            cell.send(60)
        cell.endpoint.expire()
        cell.send(20)
    time.sleep(1)  # the input may renew its claim on messages that it holds and the source no longer has
    cell.resume()
    verify_gap(cell, is_size_known=True)


def recreated(cell):
    """The new source grows beyond the old position, which therefore looks valid."""
    begin(cell)
    cell.pause()
    cell.endpoint.recreate()
    cell.send(60)
    cell.resume()
    verify_gap(cell)


def recreated_while_stopped(cell):
    begin(cell)
    with cell.stopped():
        cell.endpoint.recreate()
        cell.send(60)
    verify_gap(cell)


def restored(cell):
    """The source returns to an earlier state, as after a failover to a lagging replica, and grows before the input reconnects."""
    begin(cell)
    cell.endpoint.back_up()
    cell.transfer(40)
    with cell.link.responding(b""):
        cell.endpoint.restore()
        cell.send(80)
    verify_gap(cell)


# Destinations and logins


def endure_outage(cell):
    """Writes messages during an outage. The limits on attempts grow with its real length, and only a route without backoff exceeds them."""
    started = time.monotonic()
    connections = cell.link.connections
    requests = cell.link.requests
    cell.send(100)
    if cell.side == "output":
        cell.wait("an attempt", lambda: cell.link.requests > requests or is_troubled(cell.status()) or has_buffered_all(cell))
    time.sleep(OUTAGE_SECONDS)
    seconds = time.monotonic() - started
    cell.assertFalse(cell.has_ended(), "the host has ended")
    cell.assertLess(cell.link.connections - connections, 30 + 30 * seconds, "connections during the outage")
    limit = cell.endpoint.request_factor * (200 + 200 * seconds)
    cell.assertLess(cell.link.requests - requests, limit, "requests during the outage")


def is_troubled(status):
    return status.get("in_flight") or status.get("cause")


def has_buffered_all(cell):
    return cell.endpoint.accepts_when_full and cell.status()["delivered"] >= cell.written


def slow_output(cell):
    """The route holds messages for longer than the leases that the adapters configure."""
    begin(cell)
    cell.stop()
    cell.run_route(output=limited(cell.sink.output(), 20))
    cell.recover()
    cell.transfer(80)
    cell.verify()


def stall(cell):
    begin(cell)
    with cell.endpoint.stalled():
        cell.send(100)
        time.sleep(OUTAGE_SECONDS)
    cell.recover()
    cell.verify()


def full(cell):
    """New messages follow as soon as there is room, so that they could overtake those that wait for a retry."""
    begin(cell)
    with cell.endpoint.full():
        endure_outage(cell)
        if not cell.endpoint.accepts_when_full:
            cell.assertLess(cell.status()["delivered"], cell.written, "a full destination has confirmed every message")
    cell.interruptions += 1
    cell.transfer(40)
    cell.verify()


def refused_message(cell):
    failing_message.require_dead_letters(cell)
    begin(cell)
    numbers = range(cell.written, cell.written + 6 * BATCH_SIZE)
    refused = numbers[25]
    cell.written = numbers.stop
    cell.expected |= set(numbers) - {refused}
    payloads = [verdict.payload_of(number) for number in numbers]
    payloads[numbers.index(refused)] = verdict.payload_of(refused, cell.sink.oversize)
    cell.source.write(payloads)
    cell.wait("the dead letter", lambda: cell.status().get("dead_lettered"))
    cell.interruptions += 1  # some servers refuse by closing the connection
    cell.transfer(20)
    cell.verify(dead_letters=1)


def refused_login(cell):
    """The server's secret changes some time before the file does."""
    begin(cell)
    cell.secrets.update(cell.endpoint.change_login())
    cell.endpoint.cut()
    endure_outage(cell)
    cell.assertTrue(cell.missing(), "the old secret still works")
    cell.save_secrets()
    cell.recover()
    cell.verify()


def replaced_secret(cell):
    begin(cell)
    cell.secrets.update(cell.endpoint.change_login())
    cell.save_secrets()
    cell.endpoint.cut()
    cell.recover()
    cell.verify()


def issue_certificate(cell):
    """It signs itself, so replacing it replaces the authority too."""
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=127.0.0.1"
    command += " -addext subjectAltName=IP:127.0.0.1,DNS:localhost -keyout new.key -out new.pem"
    subprocess.run(command.split(), cwd=cell.folder, check=True, capture_output=True)
    key = str((cell.folder / "new.key").rename(cell.folder / "tls.key"))
    certificate = str((cell.folder / "new.pem").rename(cell.folder / "tls.pem"))
    cell.endpoint.tls = {"tls": {"required": True, "ca_file": certificate, "cert_file": certificate, "key_file": key}}
    cell.endpoint.use_certificate(certificate, key)


def replaced_certificate(cell):
    issue_certificate(cell)
    begin(cell)
    issue_certificate(cell)
    cell.endpoint.cut()
    cell.recover()
    cell.verify()


# Pauses and callers


def pause(cell):
    """A paused route consumes nothing, so neither resuming it nor killing it loses a message."""
    begin(cell)
    cell.pause()
    numbers = cell.send(60)
    time.sleep(0.3)
    cell.assertLessEqual(len(numbers & cell.delivered()), BATCH_SIZE, "messages delivered during the pause")
    cell.resume()
    cell.settle()
    cell.pause()
    cell.send(40)
    cell.kill()
    begin(cell)
    cell.verify()


def has_exited(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z")
    except (FileNotFoundError, ProcessLookupError):
        return True


def shutdown_while_paused(cell):
    """A paused route does not keep its server from shutting down."""
    begin(cell)
    cell.pause()
    cell.send(60)
    pid = cell.endpoint.server_pid()
    os.kill(pid, cell.endpoint.stop_signal)
    try:
        cell.wait("the server's shutdown", lambda: has_exited(pid))
    finally:
        cell.server.stop("kill")
        cell.server.start()
    cell.resume()
    cell.recover()
    cell.verify()


def caller_gone(cell):
    """HTTP callers pull from the input through a `reader`. One leaves while it waits, and the next gets the next message."""
    if not cell.promise.is_lossless:
        cell.skipTest("does not apply: the input consumes messages whether or not a caller waits")
    if not (bridge.PLUGINS / "libmqb_http.so").exists():
        cell.skipTest("runs if the http plugin is built")
    port = servers.free_port()

    def call():
        caller = http.client.HTTPConnection("127.0.0.1", port, timeout=bridge.PATIENCE)
        cell.addCleanup(caller.close)
        caller.request("POST", "/", "next")
        return caller

    cell.run_route(input={"http": {"listen": f"127.0.0.1:{port}"}}, output={"reader": cell.source.input()})
    with contextlib.closing(call()):
        cell.wait("the request", lambda: cell.status().get("in_flight") == 1)
    cell.wait("the end of the abandoned request", lambda: cell.status().get("in_flight") == 0)
    cell.send(1)
    response = call().getresponse()
    cell.assertEqual(response.status, 200)
    cell.assertEqual(verdict.number_of(response.read()), 0)


@dataclasses.dataclass(frozen=True)
class Fault:
    name: str
    apply: collections.abc.Callable
    sides: tuple
    short_sides: tuple = ()  # where it runs without MQB_LONG
    method: str | None = None  # of the adapter, which may replace it with NotApplicable
    options: dict = dataclasses.field(default_factory=dict)  # of the route


INPUT = ("input",)
OUTPUT = ("output",)
BOTH = INPUT + OUTPUT
ORDERED = {"require": ["ordered"]}
BY_KEY = ORDERED | {"order_by": "${payload:k}", "concurrency": 2}

MATRIX = (
    ("outage_with_errors", matrix.total_outage, "fail_all"),
    ("outage_with_disconnects", matrix.total_outage, "disconnect_at"),
    ("refused", matrix.bad_message, "oversize"),
    ("failing", matrix.bad_message, "fail_one"),
    ("disconnecting", matrix.bad_message, "disconnect_at"),
    ("refused_in_outage", matrix.bad_message_in_outage, "oversize"),
    ("failing_in_outage", matrix.bad_message_in_outage, "fail_one"),
    ("disconnecting_in_outage", matrix.bad_message_in_outage, "disconnect_at"),
)

FAULTS = (
    Fault("no_fault", no_fault, BOTH, BOTH),
    Fault("retention", retention, INPUT, INPUT, "expire"),
    Fault("recreated", recreated, INPUT, (), "recreate"),
    Fault("recreated_while_stopped", recreated_while_stopped, INPUT, INPUT, "recreate"),
    Fault("restored", restored, INPUT, (), "restore"),
    Fault("target_restored", stored_positions.target_restored, BOTH),
    Fault("reader_renamed", stored_positions.reader_renamed, BOTH),
    Fault("X01_mirror_target_restored", mirrors.target_restored, INPUT, options=ORDERED),
    Fault("X09_mirror_source_failover", mirrors.source_failover, INPUT, options=ORDERED),
    Fault("crash", crash, BOTH, OUTPUT),
    Fault("crash_ordered", crash, BOTH, INPUT, options=ORDERED),
    Fault("cut", cut, BOTH, INPUT, "cut"),
    Fault("cut_ordered", cut, BOTH, OUTPUT, "cut", ORDERED),
    Fault("cut_by_key", cut, OUTPUT, (), "cut", BY_KEY),
    Fault("server_crash", server_crash, BOTH, BOTH, "crash_server"),
    Fault("server_crash_ordered", server_crash, BOTH, (), "crash_server", ORDERED),
    Fault("slow_output", slow_output, INPUT),
    Fault("stall", stall, BOTH, (), "stalled"),
    Fault("full", full, OUTPUT, (), "full"),
    Fault("full_ordered", full, OUTPUT, OUTPUT, "full", ORDERED),
    Fault("full_by_key", full, OUTPUT, (), "full", BY_KEY),
    Fault("refused_login", refused_login, BOTH, OUTPUT, "change_login"),
    Fault("refused_message", refused_message, INPUT),
    Fault("refused_message", refused_message, OUTPUT, (), "oversize"),
    Fault("refused_message_ordered", refused_message, OUTPUT, OUTPUT, "oversize", ORDERED),
    Fault("Y03_failing_message", failing_message.limited, OUTPUT, OUTPUT, "fail_one"),
    Fault("Y03_failing_message_ordered", failing_message.limited, OUTPUT, (), "fail_one", ORDERED),
    Fault("H03_failing_message_dlq", failing_message.with_dlq, OUTPUT, (), "fail_one"),
    Fault("H03_failing_message_unlimited", failing_message.unlimited, OUTPUT, (), "fail_one"),
    Fault("Y03_blocked_destination", failing_message.blocked_destination, OUTPUT, OUTPUT, "block_destination"),
    Fault("partial_request", partial_request, OUTPUT, OUTPUT, "apply_in_part"),
    Fault("replaced_secret", replaced_secret, BOTH, INPUT, "change_login"),
    Fault("replaced_certificate", replaced_certificate, BOTH, (), "use_certificate"),
    Fault("pause", pause, INPUT, INPUT),
    Fault("shutdown_while_paused", shutdown_while_paused, INPUT, (), "server_pid"),
    Fault("grows", growth.grows, INPUT, INPUT, "grow"),
    Fault("unusual_session", sessions.unusual_session, BOTH, (), "unusual_session"),
    Fault("caller_gone", caller_gone, INPUT),
    Fault("O07_ignored_request", ignored_request, BOTH),
    Fault("O02_dead_letter_expiry", dead_letter_expiry, OUTPUT),
    Fault("O08_replay_to_failed_branch", replay_to_failed_branch, OUTPUT),
    *(Fault(f"matrix_{name}", apply, OUTPUT, (), method) for name, apply, method in MATRIX),
    *(Fault(f"matrix_{name}_ordered", apply, OUTPUT, (), method, ORDERED) for name, apply, method in MATRIX),
)
