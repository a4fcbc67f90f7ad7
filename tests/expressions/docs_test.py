"""Runs the examples of the expression manual, and checks that it covers every function."""

import re
import unittest
from pathlib import Path

from oracle import evaluate_text

ROOT = Path(__file__).resolve().parents[2]
PAGES = [path.read_text() for path in [ROOT / "docs/components/expressions.md", *sorted(ROOT.glob("docs/components/functions/*.md"))]]
PAYLOAD = re.search(r"```json\n(.*?)\n```", PAGES[0], flags=re.S)[1]
BLOCKS = re.findall(r"```text\n(.*?)```", "\n".join(PAGES), flags=re.S)
EDGE_CASES = """
price + 0 => 1.50
1e400 > 9e399 => true
1e400 + 1 => error: the result needs more than 38 digits
(1 / 3) * (2 / 3) => error: the result needs more than 38 digits; divide last, or shorten an operand with round(x, 10)
l[0] => 3
l[1:] => [1,2]
s[0:0] => "a"
l[:-2] => [3,1]
upper(in) => error: "in" is an operator; write $root["in"] for a field of that name
2 ^ 3 ^ 2 => 512
-a + b => -5
s + a => error: "+" does not work with the types string and number; convert with string(x) or number(x)
a in (1..7) => false
a not in [7, 8] => false
not (a == 7) => false
{k: a, j: [b, s]} => {"k":7,"j":[2,"ab"]}
`a is ${a}` => "a is 7"
omit(o, "y") => {"x":1}
del(o.y) => error: there is no function "del"; use omit($root, "a", "b.c")
map(l, x => (square = x * x; square + 1)) => [10,2,5]
"""
EXAMPLES = [line.rsplit(" => ", 1) for block in [*BLOCKS, EDGE_CASES] for line in block.splitlines() if " => " in line]


def existing(names, form):
    replies = evaluate_text([(form.format(name), "{}") for name in names])
    return [name for name, reply in zip(names, replies, strict=True) if not reply.startswith("invalid: there is no ")]


class Manual(unittest.TestCase):
    def test_each_example_gives_its_result(self):
        self.assertGreater(len(EXAMPLES), 200)
        self.assertIn(PAYLOAD, (ROOT / "docs/components/functions/README.md").read_text())
        replies = evaluate_text([(expression, PAYLOAD) for expression, _ in EXAMPLES])
        for (expression, expected), reply in zip(EXAMPLES, replies, strict=True):
            with self.subTest(expression):
                self.assertEqual(re.sub("^invalid:", "error:", reply.split("\n")[0]), expected)

    def test_each_function_and_method_has_an_example(self):
        sources = "".join(path.read_text() for path in ROOT.glob("core/expressions/**/*.cpp"))
        words = sorted(set(re.findall(r'"([a-z][a-zA-Z0-9]*)"', sources)) - {"and", "or", "not", "in"})
        expressions = "\n".join(expression for expression, _ in EXAMPLES)
        for form, prefix, minimum in (("{}()", r"(?<![\w.])", 100), ("x.{}()", r"\.", 25)):
            names = existing(words, form)
            self.assertGreater(len(names), minimum)
            self.assertEqual([name for name in names if not re.search(rf"{prefix}{name}\(", expressions)], [])

    def test_each_function_that_a_hint_recommends_exists(self):
        hints = re.findall(r'\{"[\w ]+",\s+"(.*)"\}', (ROOT / "core/expressions/foreign_syntax.cpp").read_text())
        names = sorted(set(re.findall(r"(\w+)\(", " ".join(hints))))
        self.assertGreater(len(names), 50)
        self.assertEqual(set(existing(names, "{}()")), set(names))


if __name__ == "__main__":
    unittest.main()
