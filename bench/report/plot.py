"""Draws the ratios of a run as a bar chart in SVG, on a logarithmic scale."""

import html
import math

from rows import Row

ROW, LABELS, AXIS, WIDTH, TOP, DOUBLING = 15, 300, 430, 760, 50, 60
TICKS = (0.25, 0.5, 1, 2, 4, 8, 16, 32)
COLOURS = {"win": "#4477aa", "tie": "#999999", "loss": "#ee7733"}


def position(ratio: float) -> int:
    return AXIS + round(DOUBLING * math.log2(min(max(ratio, TICKS[0]), TICKS[-1])))


def bar(row: Row, ratio: float, y: int) -> str:
    left, right = sorted((AXIS, position(ratio)))
    label = f'<text x="{LABELS}" y="{y + 10}" text-anchor="end">{html.escape(row.work.replace("`", ""))}</text>'
    return f'{label}<rect x="{left}" y="{y}" width="{max(right - left, 2)}" height="{ROW - 4}" fill="{COLOURS[row.verdict()]}"/>'


def tick(ratio: float, bottom: int) -> str:
    label = f'<text x="{position(ratio)}" y="{TOP - 6}" text-anchor="middle">{"≥ " if ratio == TICKS[-1] else ""}{ratio} ×</text>'
    return f'{label}<path d="M{position(ratio)} {TOP}V{bottom}" stroke="{"black" if ratio == 1 else "#dddddd"}"/>'


def bar_chart(sections: dict[str, list[Row]]) -> str:
    lines: list[str] = []
    for title, rows in sections.items():
        lines.append(f'<text x="10" y="{TOP + ROW * len(lines) + 10}" font-weight="bold">{title}</text>')
        for row in rows:
            if ratio := row.ratio():
                lines.append(bar(row, ratio, TOP + ROW * len(lines)))
    bottom = TOP + ROW * len(lines)
    head = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 10}" font-family="sans-serif" font-size="11">',
        '<rect width="100%" height="100%" fill="white"/>',
        '<text x="10" y="20" font-weight="bold">mqbridge against the better peer: blue is faster, grey a tie, orange slower</text>',
    ]
    return "\n".join([*head, *(tick(ratio, bottom) for ratio in TICKS), *lines, "</svg>\n"])
