"""The fault in which the destination stores a part of a request and refuses the rest."""

import verdict
from cell import BATCH_SIZE


def partial_request(cell):
    """Nothing is missing, and the output has counted every duplicate."""
    cell.endpoint.apply_in_part()
    numbers = range(3 * BATCH_SIZE)
    refused = BATCH_SIZE + 5
    payloads = [verdict.payload_of(number) for number in numbers]
    payloads[refused] = verdict.payload_of(refused, cell.sink.oversize)
    cell.written = numbers.stop
    cell.expected = set(numbers) - {refused}
    cell.source.write(payloads)
    cell.run_route()
    cell.settle()
    cell.stop()
    arrived = cell.arrived()
    cell.assertEqual(len(cell.dead_letters()), 1, "dead letters")
    cell.assertLessEqual(len(arrived) - len(set(arrived)), cell.count("possible_duplicates"), "duplicates that were not reported")
