"""One message, or its templated destination, keeps failing while the server accepts the others."""

import json

import verdict
from endpoint import complete_lines

FAILING = 45


def require_dead_letters(cell):
    if cell.sink.stops_at_refusal:
        cell.skipTest("does not apply: a mirror stores no dead letter by itself; the matrix has its bad messages")


def send_around_failure(cell, steps=(), **changes):
    require_dead_letters(cell)
    if cell.is_transactional:
        cell.skipTest("does not apply: an exactly-once route has no limit on attempts; the matrix has its bad messages")
    cell.endpoint.fail_one(FAILING)
    if steps:
        changes["output"] = cell.sink.output() | {"steps": steps}
    cell.run_route(**changes)
    cell.transfer(20)
    cell.send(140)  # more than the send window holds
    cell.expected.remove(FAILING)


def wait_with_witnesses(cell, event, condition):
    """New messages show that the server works, in case all others were delivered before the first failure."""

    def send_and_ask():
        if not cell.missing():
            cell.send(1)
        return condition()

    cell.wait(event, send_and_ask)


def await_dead_letter(cell):
    wait_with_witnesses(cell, "the dead letter", lambda: cell.status().get("dead_lettered"))
    cell.settle()
    cell.stop()


def skip_if_in_front(cell, stall):
    """Acts as an operator who recognizes the bad message, and skips no other."""
    if not stall or not stall["can_skip"]:
        return False
    shown = cell.bridge("skip", "r", "--json")
    if shown.returncode != 0:  # the route has moved on
        return False
    message = json.loads(shown.stdout)["message"]
    if message["id"] != stall["message_id"] or verdict.text_of(FAILING) not in message["payload"]:
        return False
    result = cell.bridge("skip", "r", stall["message_id"])
    cell.assertTrue(result.returncode == 0 or cell.status()["dead_lettered"], result.stderr)
    return result.returncode == 0


def await_stall(cell):
    """In order, no later message may be sent to show that the server works."""
    cell.expected = set(range(FAILING))
    cell.wait("the earlier messages", lambda: not cell.missing())
    cell.wait("the stall", lambda: cell.status().get("stall"))
    cell.assertEqual((max(cell.arrived()), cell.dead_letters()), (FAILING - 1, []))
    cell.wait("the skip", lambda: skip_if_in_front(cell, cell.status().get("stall")))
    cell.expected = set(range(cell.written)) - {FAILING}
    cell.settle()
    cell.stop()


def verify_others(cell):
    arrived = cell.arrived()
    cell.assertNotIn(FAILING, arrived)
    if not cell.endpoint.repeats_at_failure:
        cell.assertEqual(len(arrived), len(set(arrived)), "duplicates")
    if "ordered" in cell.options["require"] and cell.promise.is_ordered:
        cell.verify_order(arrived)


def limited(cell):
    """With one attempt, a neighbour that inherits the failure becomes a dead letter too."""
    send_around_failure(cell, max_deliveries=3 if cell.options["require"] else 1)
    if "ordered" in cell.options["require"] and cell.endpoint.failure_needs_witness and not cell.endpoint.refuses_failing:
        await_stall(cell)
    else:
        await_dead_letter(cell)
    cell.assertEqual(len(cell.dead_letters()), 1, "dead letters")
    verify_others(cell)


def blocked_destination(cell):
    """For an endpoint whose fail_one is a refusal, and whose destinations can also fail for a while."""
    cell.endpoint.fail_one = cell.endpoint.block_destination
    limited(cell)


def with_dlq(cell):
    path = cell.folder / "failed"
    retry = {"retry": {"max_attempts": 2, "initial_interval": "10ms"}}
    send_around_failure(cell, [{"dlq": {"endpoint": {"file": {"path": str(path), "format": "lines"}}}}, retry])
    await_dead_letter(cell)
    cell.assertEqual([verdict.number_of(json.loads(line)) for line in complete_lines(path)], [FAILING])
    verify_others(cell)


def unlimited(cell):
    """The warning names the option that ends the retries."""
    send_around_failure(cell)
    if cell.endpoint.refuses_failing:
        cell.settle()
    else:
        wait_with_witnesses(cell, "the advice", lambda: "max_deliveries" in cell.host.text)
        if cell.endpoint.holds_behind_failure:
            cell.expected = set(range(FAILING))
        cell.wait("the other messages", lambda: not cell.missing())
        cell.assertEqual(cell.status()["dead_lettered"], 0)
    verify_others(cell)
