"""Runs mqbridge beside mq-bridge and Bento, interleaved and with every output verified, and prints a Markdown table."""

import argparse
import contextlib
import os
import pathlib
import tempfile

import broker_works
import file_works
import plot
from measuring import OURS, Figures, Setting

PAYLOADS = {"200 B": 200, "10 kB": 10_000, "1 MB": 1_000_000}
WORKS = ["files", *broker_works.BROKERS]
PEERS = ["mq-bridge", "Bento"]


def cell(figures: Figures | None) -> str:
    if not figures:
        return "" if figures is None else "Failed"
    if "p50_ms" in figures:
        return f"{figures['p50_ms']:.2f}; {figures['p99_ms']:.2f} ms"
    rates = (float(f"{figures[key]:.3g}") for key in ("per_second", "per_cpu_second"))
    return "; ".join(f"{rate:,.0f}" for rate in rates) + f"; {figures['peak_mib']:.0f} MiB"


def rate_ratio(ours: Figures, others: list[Figures]) -> float:
    return ours["per_second"] / max(one["per_second"] for one in others)


def advantage(ours: Figures, others: list[Figures]) -> str:
    """Against the better peer for each figure. Above 1, mqbridge is faster."""
    if "p50_ms" in ours:
        return "; ".join(f"{min(one[key] for one in others) / ours[key]:.2f}" for key in ("p50_ms", "p99_ms"))
    return f"{rate_ratio(ours, others):.2f}"


def print_rows(title: str, results: dict[str, Figures]) -> None:
    peers = [results[name] for name in PEERS if results.get(name)]
    cells = [cell(results.get(name)) for name in (OURS, *PEERS)]
    print("|", " | ".join([title, *cells, advantage(results[OURS], peers) if peers else ""]), "|", flush=True)
    if once := results.get(broker_works.EXACTLY_ONCE):
        print(f"| The same, exactly once | {cell(once)} | | | {advantage(once, [results[OURS]])} of at least once |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=pathlib.Path, help="the directory of mqbridge and bench_probe")
    parser.add_argument("peers", type=pathlib.Path, help="a directory with the programs mq-bridge-app and bento")
    parser.add_argument("--work", action="append", choices=WORKS, help="the default is all")
    parser.add_argument("--payload", action="append", choices=PAYLOADS, help="the default is all")
    parser.add_argument("--skip", action="append", choices=PEERS, default=[])
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--plot", type=pathlib.Path, help="an SVG file for a chart of the rates")
    options = parser.parse_args()
    for name, program in zip(PEERS, ("mq-bridge-app", "bento"), strict=True):
        if name not in options.skip and not os.access(options.peers / program, os.X_OK):
            parser.error(f"{options.peers} has no program {program}; add it, or pass --skip {name}")
    setting = Setting(options.programs.resolve(), options.peers.resolve(), options.rounds, options.skip)
    payloads = {label: PAYLOADS[label] for label in options.payload or PAYLOADS}
    print("| Work | mqbridge | mq-bridge | Bento | Against the better peer |\n|---|---|---|---|---|")
    ratios: dict[str, float] = {}
    for work in options.work or WORKS:
        with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
            os.environ["MQB_STATE_DIR"] = f"{scratch}/state"
            for title, results in (
                file_works.results(setting, payloads) if work == "files" else broker_works.results(setting, work, payloads)
            ):
                print_rows(title, results)
                if "per_second" in results[OURS] and (peers := [results[name] for name in PEERS if results.get(name)]):
                    ratios[title] = rate_ratio(results[OURS], peers)
    if options.plot and ratios:
        options.plot.write_text(plot.bar_chart(ratios))


if __name__ == "__main__":
    main()
