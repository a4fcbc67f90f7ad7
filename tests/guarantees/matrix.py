"""The matrix of outages and bad messages: an outage never causes a dead letter, and a bad message never blocks a route silently.

Outages and bad messages are named after the adapter's method or attribute that causes them."""

import contextlib
import sys
import time

import verdict
from failing_message import FAILING, skip_if_in_front

COUNT = 140  # messages, more than the send window holds
OUTAGE_SECONDS = 3
REPORT_SECONDS = 30  # until `status` has to name a bad message


def has_to_come_first(cell):
    """An output that cannot divide a failing request names its first message, so only that one can be skipped alone."""
    return cell.fault.method == "disconnect_at" and cell.endpoint.repeats_whole_request


def begin(cell, limits_attempts):
    """With a limit of one attempt, any failure that is counted against a message makes it a dead letter."""
    changes = {"max_deliveries": 1} if limits_attempts and not cell.is_transactional else {}
    cell.run_route(**changes)
    cell.transfer(FAILING if has_to_come_first(cell) else 20)


def is_idle(cell, status):
    return status.get("received", 0) >= cell.written and status["in_flight"] == 0


def show(result):
    print(result, end=" ... ", file=sys.stderr, flush=True)


@contextlib.contextmanager
def allowing_repeats(cell):
    """Each failure can repeat the messages in flight. Not all endpoints connect through the link, so the time counts too."""
    started = time.monotonic()
    yield
    cell.interruptions += 1 + int(time.monotonic() - started)


# Outages


@contextlib.contextmanager
def outage(cell, method, remaining=()):
    """Afterwards, the connection still breaks at the messages `remaining`."""
    if method == "fail_all":
        with cell.endpoint.fail_all():
            yield
    else:
        cell.endpoint.disconnect_at(range(cell.written + COUNT))
        yield
        cell.endpoint.disconnect_at(remaining)


def await_report(cell):
    """Returns the stall. An output that confirms nothing may have none, because it does not notice the outage."""
    status = {}

    def is_reported():
        status.update(cell.status())
        cell.assertEqual(status.get("dead_lettered"), 0, "dead letters during an outage")
        return status["stall"] or (not cell.promise.is_lossless and is_idle(cell, status))

    cell.wait("the report of the outage", is_reported)
    return status["stall"]


def total_outage(cell):
    """The server accepts connections and fails every send. The first message is alone, so it has no other to be compared with."""
    begin(cell, limits_attempts=True)
    with allowing_repeats(cell), outage(cell, cell.fault.method):
        numbers = cell.send(1)
        time.sleep(OUTAGE_SECONDS)
        numbers |= cell.send(COUNT - 1)
        stall = await_report(cell)
        if stall:
            cell.assertNotEqual(stall["waits_for"], "message", stall)
        else:
            cell.assertTrue(numbers - cell.delivered(), "the outage has let every message through")
    show(f"waits for {stall['waits_for']}" if stall else "unnoticed, at most once")
    cell.recover()
    cell.verify()


# Bad messages


def prepare_bad_message(cell):
    if cell.fault.method == "disconnect_at":
        cell.endpoint.disconnect_at([FAILING])
    elif cell.fault.method == "fail_one":
        cause = cell.endpoint.block_destination if cell.supports("block_destination") else cell.endpoint.fail_one
        cause(FAILING)


def send_around_bad_message(cell):
    numbers = range(cell.written, cell.written + COUNT)
    payloads = [verdict.payload_of(number) for number in numbers]
    if cell.fault.method == "oversize":
        payloads[numbers.index(FAILING)] = verdict.payload_of(FAILING, cell.sink.oversize)
    cell.written = numbers.stop
    cell.expected |= set(numbers) - {FAILING}
    cell.source.write(payloads)


def resolve(cell):
    """Waits until the bad message is out of the way, and returns how that happened."""
    started = time.monotonic()

    def result():
        seconds = time.monotonic() - started  # before asking, so that a slow machine does not count against the route
        has_ended = cell.has_ended()
        status = cell.status()
        if status.get("dead_lettered"):
            return "dead letter"
        if has_ended and cell.endpoint.stops_at_refusal:
            return "stopped"
        if not cell.promise.is_lossless and is_idle(cell, status):
            return "lost, at most once"
        if skip_if_in_front(cell, status.get("stall")):
            return "skipped"
        cell.assertLess(seconds, REPORT_SECONDS, f"message {FAILING} is not named by {status.get('stall')}")
        return None

    resolution = cell.wait("the end of the bad message", result)
    show(f"{resolution} after {time.monotonic() - started:.0f} s")
    return resolution


def verify_stop(cell):
    cell.assertEqual(cell.host.process.returncode, 1, "the exit code")
    cell.assertTrue(cell.status()["cause"])
    cell.assertEqual(cell.dead_letters(), [])
    cell.assertNotIn(FAILING, cell.arrived())


def verify_resolution(cell, resolution):
    if resolution == "stopped":
        verify_stop(cell)
        return
    is_lost = resolution == "lost, at most once"
    cell.recover()
    cell.verify(dead_letters=0 if is_lost else 1)
    cell.assertNotIn(FAILING, cell.arrived())
    for letter in cell.dead_letters():
        cell.assertIn(verdict.text_of(FAILING), cell.command("dlq", "show", letter["id"]), "the dead letter is another message")


def bad_message(cell):
    """The route has no limit on attempts."""
    prepare_bad_message(cell)
    begin(cell, limits_attempts=False)
    with allowing_repeats(cell):
        send_around_bad_message(cell)
        resolution = resolve(cell)
    verify_resolution(cell, resolution)


def outage_to_hide_in(cell):
    """The one that looks most like the bad message. With a template, an error of the usual destination names each message."""
    is_error = cell.fault.method == "fail_one" and not cell.endpoint.is_templated and cell.supports("fail_all")
    return "fail_all" if is_error or not cell.supports("disconnect_at") else "disconnect_at"


def bad_message_in_outage(cell):
    """It arrives while every send fails, and is the only message that still fails afterwards."""
    prepare_bad_message(cell)
    begin(cell, limits_attempts=True)
    with allowing_repeats(cell):
        with outage(cell, outage_to_hide_in(cell), [FAILING] if cell.fault.method == "disconnect_at" else []):
            received = cell.status()["received"]
            send_around_bad_message(cell)
            cell.wait("an attempt", lambda: cell.status().get("received", 0) > received)
            time.sleep(OUTAGE_SECONDS)
        resolution = resolve(cell)
    verify_resolution(cell, resolution)
