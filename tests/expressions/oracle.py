"""Compares expressions with jq 1.8 or Python on seeded inputs. MQB_SEED selects other inputs, and MQB_LONG=1 generates more."""

import functools
import json
import os
import random
import shutil
import subprocess
import unittest
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from typing import Any

COUNT = 5000 if os.environ.get("MQB_LONG") == "1" else 150
ALPHABET = "aaabbcABZ019  ,./-_=&%+<>'\"\\\n\téÉß日😀"

Generator = Callable[[random.Random], Any]


@dataclass
class Failure:
    """The message starts with "invalid: " if the expression did not compile, and with "error: " if its evaluation failed."""

    message: str


def text(rng: random.Random, alphabet: Sequence[str] = ALPHABET, longest: int = 12, shortest: int = 0) -> str:
    return "".join(rng.choices(alphabet, k=rng.randint(shortest, longest)))


def number(rng: random.Random) -> Decimal:
    bound = 10 ** rng.randint(1, 18)
    return Decimal(rng.randint(-bound, bound)).scaleb(-rng.choice([0, 0, 1, 2, 5]))


def document(rng: random.Random, depth: int = 3) -> Any:
    kind = rng.randrange(5 if depth else 3)
    if kind == 3:
        return [document(rng, depth - 1) for _ in range(rng.randrange(5))]
    if kind == 4:
        return {text(rng, longest=3): document(rng, depth - 1) for _ in range(rng.randrange(5))}
    return [rng.choice([None, True, False]), number(rng), text(rng)][kind]


def dumps(value: Any) -> str:
    """Compact JSON in which a Decimal keeps its digits."""
    if isinstance(value, dict):
        return "{" + ",".join(f"{dumps(key)}:{dumps(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(dumps, value)) + "]"
    return str(value) if isinstance(value, Decimal) else json.dumps(value, ensure_ascii=False)


def loads(source: str) -> Any:
    return json.loads(source, parse_float=Decimal)


def comparable(value: Any) -> Any:
    """Keeps true apart from 1, and makes all failed evaluations equal."""
    if isinstance(value, dict):
        return {key: comparable(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [comparable(item) for item in value]
    if isinstance(value, Failure):
        return Failure(value.message.partition(":")[0])
    return ("bool", value) if isinstance(value, bool) else value


def driver() -> Path:
    """The driver that was built last."""
    return max(Path(os.environ["MQB_TEST_BUILD"], "bin").glob("expression_driver*"), key=os.path.getmtime)


def evaluate_text(cases: Sequence[tuple[str, str]]) -> list[str]:
    """The driver's output for each pair of an expression and a payload."""
    request = "".join(f"{expression}\0{payload}\0" for expression, payload in cases)
    reply = subprocess.run([driver()], input=request.encode(errors="surrogateescape"), stdout=subprocess.PIPE, check=True, timeout=600)
    return reply.stdout.decode().split("\0")[:-1]


def evaluate(expression: str, payloads: Sequence[Any]) -> list[Any]:
    replies = evaluate_text([(expression, dumps(payload)) for payload in payloads])
    return [Failure(reply) if reply.startswith(("error: ", "invalid: ")) else loads(reply) for reply in replies]


@functools.cache
def jq_program() -> str:
    user_cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"))
    cache = Path(os.environ.get("MQB_BROKER_CACHE", user_cache / "mqbridge-brokers"))
    for program in (shutil.which(cache / "jq/bin/jq"), shutil.which("jq")):
        if program and subprocess.check_output([program, "--version"]).startswith(b"jq-1.8"):
            return str(program)
    problem = "needs jq 1.8: run tests/support/install-jq.sh"
    raise RuntimeError(problem) if os.environ.get("CI") else unittest.SkipTest(problem)


def jq(query: str, payloads: Sequence[Any]) -> list[Any]:
    """The first output of the query for each payload."""
    request = "\n".join(map(dumps, payloads)).encode()
    reply = subprocess.check_output([jq_program(), "-c", f"try [{query}] catch tostring"], input=request, timeout=600)
    results = [loads(line.decode()) for line in reply.splitlines()]
    return [result[0] if isinstance(result, list) else Failure(f"error: {result}") for result in results]


def python(function: Callable[..., Any], payload: dict[str, Any]) -> Any:
    try:
        return function(**payload)
    except (ValueError, ArithmeticError) as error:
        return Failure(f"error: {error}")


class OracleTest(unittest.TestCase):
    def agree(self, expression: str, oracle: str | Callable[..., Any], /, **fields: Generator) -> None:
        """Generates payloads with these fields. The oracle is a jq query, or a function that takes the fields by name.

        The expression must fail exactly where the oracle does.
        """
        rng = random.Random(os.environ.get("MQB_SEED", "") + expression)
        payloads = [{name: generate(rng) for name, generate in fields.items()} for _ in range(COUNT)]
        with self.subTest(expression):
            expected = jq(oracle, payloads) if isinstance(oracle, str) else [python(oracle, payload) for payload in payloads]
            self.assertFalse(all(isinstance(result, Failure) for result in expected), expected[0])
            for payload, actual, wanted in zip(payloads, evaluate(expression, payloads), expected, strict=True):
                if comparable(actual) != comparable(wanted):
                    self.fail(f"{dumps(payload)} gives {actual!r}, not {wanted!r}")

    def gives(self, expression: str, expected: str, payload: str = "{}") -> None:
        """Compares the exact JSON text."""
        with self.subTest(expression):
            self.assertEqual(evaluate_text([(expression, payload)]), [expected])

    def fails(self, expression: str, pattern: str, payload: str = "{}") -> None:
        with self.subTest(expression):
            [reply] = evaluate_text([(expression, payload)])
            self.assertRegex(reply[:1000], "^(error|invalid): ")
            self.assertRegex(reply, pattern)
