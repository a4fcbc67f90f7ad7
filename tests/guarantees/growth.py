"""The row for a source object that grows. An adapter's `grow` appends payloads to one object, and `touch` changes its metadata."""


def grows(cell):
    """Only the new part is delivered, also after a restart, and a change of the metadata repeats nothing."""
    endpoint = cell.endpoint
    endpoint.write = endpoint.grow
    cell.run_route()
    for _ in range(3):
        cell.transfer(10)
        endpoint.touch()
    if endpoint.is_durable and endpoint.can_drain:
        cell.stop()
        endpoint.touch()
        cell.launch("--drain")
        cell.assertEqual(cell.host.end(), 0)
        cell.send(10)
        cell.run_route()
    cell.transfer(10)
    cell.verify()
    arrived = cell.arrived()
    cell.assertEqual(len(arrived), len(set(arrived)), "duplicates")
