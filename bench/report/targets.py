"""The table of docs/details/performance.md: its rows, their targets, and whether the results meet them."""

from rows import BARE, EARLIER, OURS, Row, is_peer
from tables import cpu_time, many_routes_cell, markdown, number

# The least ratio of the better peer's CPU time to ours.
RATIOS = {
    "Kafka, 200 B": 3,
    "Kafka, 10 kB": 2,
    "Kafka, 1 MB": 2,
    **{f"{name}, {size}": 2 for name in ("JetStream", "RabbitMQ", "MQTT") for size in ("200 B", "10 kB", "1 MB")},
    **{f"{name}, {size}": 2 for name in ("MongoDB", "ZeroMQ", "IPC", "HTTP", "PostgreSQL", "Redis") for size in ("200 B", "10 kB")},
    "CSV to JSON Lines": 4,
    "Lines to lines": 4,
    "Lines through a filter": 4,
    "Transform: remove and rename": 15,
    "Transform: join and sum": 15,
    "Transform: hash a field": 15,
    "`json_schema`": 8,
    "Protobuf and back": 8,
    "Avro and back": 8,
    "`deduplication` with a store": 8,
}
IDLE_ROUTES = "1,000 idle JetStream routes"
# The figure that is compared, and the most MiB.
MEMORY = {"Kafka, 10 kB": ("peak_mib", 128), IDLE_ROUTES: ("resident_mib", 400)}


def has_target(row: Row) -> bool:
    return row.table == "cost" or row.work == IDLE_ROUTES


def ratio_cell(ratio: float) -> str:
    return f"{ratio:.2f}" if ratio >= 1 else f"**{ratio:.2f}, behind**"


def target_cell(target: str, is_met: bool) -> str:
    return f"{target}, met" if is_met else f"**{target}, missed**"


def absence(row: Row, program: str) -> str:
    """Empty if the program has figures."""
    if program not in row.rounds:
        return "–"
    return "" if row.rounds[program] else "**Failed**"


def peer_cell(row: Row, better: str) -> str:
    """A peer that has failed may have been the better one, so it is named too."""
    failures = [f"{program} failed" for program, rounds in row.rounds.items() if is_peer(program) and not rounds]
    return "; ".join(filter(None, [better, *failures])) or "–"


def cpu_cells(row: Row, target: float) -> dict[str, str]:
    cells = {program: absence(row, program) or cpu_time(row, program) for program in (OURS, EARLIER, BARE)}
    peer = max(row.peers, key=lambda name: row.median(name, "per_cpu_second"), default=None)
    cells["peer"] = peer_cell(row, f"{cpu_time(row, peer)}, {peer}" if peer else "")
    if not row.rounds[OURS]:
        return cells | {"target": target_cell(f"{target:g}", False)}
    cells["rate"] = number(row.median(OURS, "per_second"))
    cells["memory"] = "; ".join(number(row.median(program, "peak_mib")) for program in (OURS, peer) if program)
    if not peer:
        return cells | {"target": f"{target:g}"}
    ratio = row.median(OURS, "per_cpu_second") / row.median(peer, "per_cpu_second")
    cells["rate ratio"] = ratio_cell(row.ratio() or 0)
    return cells | {"ratio": ratio_cell(ratio), "target": target_cell(f"{target:g}", ratio >= target)}


def memory_cells(row: Row, figure: str, most_mib: int) -> dict[str, str]:
    """A program that was stopped at the cap, or some of whose routes did not deliver, is not compared."""
    sizes = {
        program: row.median(program, figure)
        for program, rounds in row.rounds.items()
        if rounds and all(figure in figures and not figures.get("failed_routes") for figures in rounds)
    }

    def size_cell(program: str) -> str:
        return absence(row, program) or (f"{number(sizes[program])} MiB" if row.table == "cost" else many_routes_cell(row, program))

    cells = {program: size_cell(program) for program in (OURS, EARLIER, BARE)}
    peer = min(filter(is_peer, sizes), key=sizes.__getitem__, default=None)
    cells["peer"] = peer_cell(row, f"{size_cell(peer)}, {peer}" if peer else "")
    if peer and OURS in sizes:
        cells["ratio"] = ratio_cell(sizes[peer] / sizes[OURS])
    return cells | {"target": target_cell(f"{most_mib} MiB", OURS in sizes and sizes[OURS] <= most_mib)}


def target_table(rows: list[Row]) -> str:
    """Raises ValueError if a row has no target."""
    by_work = {row.work: row for row in rows}
    if unknown := by_work.keys() - {*RATIOS, *MEMORY}:
        raise ValueError(f"bench/report/targets.py has no target for {'; '.join(sorted(unknown))}")
    unmeasured = {OURS: "Not measured"}
    body = {work: cpu_cells(by_work[work], target) if work in by_work else unmeasured for work, target in RATIOS.items()}
    for work, (figure, most_mib) in MEMORY.items():
        body[f"Memory of {work}"] = memory_cells(by_work[work], figure, most_mib) if work in by_work else unmeasured
    columns = {OURS: OURS, "peer": "Better peer", "ratio": "Ratio", "target": "Target", BARE: "Bare client"}
    if earlier := {row.versions["earlier"] for row in rows if "earlier" in row.versions}:
        columns[EARLIER] = f"{OURS} {', '.join(sorted(earlier))}"
    columns |= {"rate": "Messages a second", "rate ratio": "Rate ratio", "memory": "Peak MiB: ours; peer"}
    return markdown(["Work", *columns.values()], [[work, *(cells.get(name, "–") for name in columns)] for work, cells in body.items()])
