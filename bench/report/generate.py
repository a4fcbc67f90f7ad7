"""Writes performance.md and its plot from the results of one run. The text is in performance.md.in."""

import argparse
import pathlib
import string
import sys

from plot import bar_chart
from rows import OURS, Row, read_rows

HERE = pathlib.Path(__file__).resolve().parent
SECTIONS = {
    "files": "Files",
    "rates": "Queue to queue",
    "distance": "Distance",
    "latency": "Latency",
    "debezium": "Change capture",
    "mirror": "Kafka mirror",
    "parquet": "Parquet",
    "sinks": "Batching outputs",
}
EXACTLY_ONCE = "exactly_once"  # a table without peers, so it is in neither the summary nor the plot
AT_LEAST_ONCE = f"{OURS}, at least once"
MANY_ROUTES = "many_routes"  # a table of costs instead of rates, so it is in neither as well
COST_FIGURES = {
    "core_percent": "{} % of a core",
    "connections": "{} connections",
    "resident_mib": "{} MiB",
    "peak_mib": "{} MiB",
    "healthy_percent": "the healthy route keeps {} %",
    "capped_mib": "Stopped at {} MiB",
}
RATE_FIGURES = {"per_second": "", "per_cpu_second": "", "peak_mib": " MiB"}
LATENCY_FIGURES = {"p50_ms": " ms", "p99_ms": " ms", "switches": ""}


def number(value: float) -> str:
    return f"{float(f'{value:.3g}'):,.10g}"


def cell(row: Row, program: str) -> str:
    rounds = row.rounds.get(program)
    if not rounds:
        return "–" if rounds is None else "Failed"
    units = LATENCY_FIGURES if row.is_latency else RATE_FIGURES
    parts = [number(row.median(program, figure)) + unit for figure, unit in units.items() if figure in rounds[0]]
    if len(rounds) > 1:
        parts[0] += f" ±{row.spread(program):.0%}"
    return "; ".join(parts)


def comparison(row: Row) -> str:
    ratio = row.ratio()
    if ratio is None:
        return "–"
    return {"win": "{:.2f}", "tie": "{:.2f}, tie", "loss": "**{:.2f}, slower**"}[row.verdict()].format(ratio)


def markdown(header: list[str], body: list[list[str]]) -> str:
    return "\n".join(f"| {' | '.join(cells)} |" for cells in [header, ["---"] * len(header), *body])


def table(rows: list[Row]) -> str:
    if not rows:
        return "This run did not measure it."
    programs = list(dict.fromkeys([OURS, *(program for row in rows for program in row.rounds)]))
    body = [[row.work, str(len(row.rounds[OURS])), *(cell(row, program) for program in programs), comparison(row)] for row in rows]
    return markdown(["Work", "Rounds", *programs, "Ratio"], body)


def exactly_once_table(rows: list[Row]) -> str:
    if not rows:
        return table(rows)
    body = []
    for row in rows:
        share = row.median(OURS, "per_second") / row.median(AT_LEAST_ONCE, "per_second")
        body.append([row.work, str(len(row.rounds[OURS])), cell(row, OURS), cell(row, AT_LEAST_ONCE), f"{share:.2f}"])
    return markdown(["Work", "Rounds", "Exactly once", "At least once", "Ratio"], body)


def cost_cell(row: Row, program: str) -> str:
    if not row.rounds.get(program):
        return cell(row, program)
    figures = row.rounds[program][0]
    rounded = {name: f"{value:.1f}" if name == "core_percent" else f"{value:,.0f}" for name, value in figures.items()}
    parts = [text.format(rounded[name]) for name, text in COST_FIGURES.items() if name in figures]
    if figures.get("failed_routes"):
        parts.append(f"**{figures['failed_routes']:,} did not deliver**")
    return "; ".join(parts)


def cost_table(rows: list[Row]) -> str:
    if not rows:
        return table(rows)
    programs = list(dict.fromkeys(program for row in rows for program in row.rounds))
    return markdown(["Work", *programs], [[row.work, *(cost_cell(row, program) for program in programs)] for row in rows])


def summary(sections: dict[str, list[Row]]) -> str:
    body = []
    for title, rows in sections.items():
        wins = sum(row.verdict() == "win" for row in rows if row.peers)
        ties = ["{}{}".format(row.work, " (behind)" if (row.ratio() or 0) < 1 else "") for row in rows if row.verdict() == "tie"]
        losses = [row.work for row in rows if row.verdict() == "loss"]
        link = f"[{title}](#{title.lower().replace(' ', '-')})"
        body.append([link, str(wins), "; ".join(ties) or "–", "; ".join(losses) or "–"])
    return markdown(["Section", "Rows won", "Ties", "Rows lost"], body)


def write_report(rows: list[Row], docs: pathlib.Path) -> None:
    if unknown := {row.table for row in rows} - {*SECTIONS, MANY_ROUTES, EXACTLY_ONCE}:
        raise ValueError(f"the page has no section for {', '.join(sorted(unknown))}; the tables are {', '.join(SECTIONS)}")
    groups = {name: [row for row in rows if row.table == name] for name in SECTIONS}
    sections = {SECTIONS[name]: group for name, group in groups.items() if group}
    tables = {name: table(group) for name, group in groups.items()}
    tables[EXACTLY_ONCE] = exactly_once_table([row for row in rows if row.table == EXACTLY_ONCE])
    tables[MANY_ROUTES] = cost_table([row for row in rows if row.table == MANY_ROUTES])
    template = string.Template((HERE / "performance.md.in").read_text())
    (docs / "images").mkdir(parents=True, exist_ok=True)
    (docs / "performance.md").write_text(template.substitute(tables, machine=rows[0].machine, summary=summary(sections)))
    (docs / "images/peers.svg").write_text(bar_chart(sections))
    if missing := [name for name, group in groups.items() if not group]:
        print(f"warning: no results for {', '.join(missing)}", file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", type=pathlib.Path, help="the file that MQB_BENCH_RESULTS named during the run")
    parser.add_argument("--docs", type=pathlib.Path, default=HERE.parents[1] / "docs", help="the directory to write to")
    options = parser.parse_args()
    try:
        write_report(read_rows(options.results), options.docs)
    except (OSError, ValueError) as error:
        sys.exit(f"{options.results}: {error}")


if __name__ == "__main__":
    main()
