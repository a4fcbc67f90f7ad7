"""Draws the rates of a run as a bar chart in SVG."""

import html

ROW, LEFT, TOP, UNIT = 20, 250, 50, 90


def bar_chart(ratios: dict[str, float]) -> str:
    """One bar for each work. The line marks the better peer."""
    bottom, width = TOP + ROW * len(ratios), LEFT + round(UNIT * max(4, *ratios.values())) + 50
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{bottom + 10}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>',
        '<text x="10" y="20" font-weight="bold">Messages per second: mqbridge divided by the better of mq-bridge and Bento</text>',
        f'<text x="{LEFT + UNIT}" y="{TOP - 8}" text-anchor="middle">equal</text>',
    ]
    for row, (title, ratio) in enumerate(ratios.items()):
        y, length = TOP + ROW * row, round(UNIT * ratio)
        parts += [
            f'<text x="{LEFT - 8}" y="{y + 12}" text-anchor="end">{html.escape(title.replace("`", ""))}</text>',
            f'<rect x="{LEFT}" y="{y}" width="{length}" height="{ROW - 5}" fill="{"#4477aa" if ratio >= 1 else "#ee7733"}"/>',
            f'<text x="{LEFT + max(length, UNIT) + 5}" y="{y + 12}">{ratio:.2f}</text>',
        ]
    return "\n".join([*parts, f'<path d="M{LEFT + UNIT} {TOP - 4}V{bottom}" stroke="black"/>', "</svg>\n"])
