"""Section 10 of behaviour.md: exit codes."""
import signal

from rows import Like, Row, saying
from scratch import IN, file

SOURCE, TARGET = "file:in.jsonl?format=raw", "file:out?format=raw"


def mistakes(s):
    return {
        "one positional argument": s.command("copy", SOURCE).code,
        "unknown parameter": s.copy(SOURCE + "&nope=1", TARGET).code,
        "unknown scheme": s.copy("nope://x", TARGET).code,  # ipc:// is a known one here
        "missing source": s.copy("file:none", TARGET).code,
    }


def refused_rows(s):
    copy = ["copy", f"file:{s.put('in', ['not json'])}?format=raw", "file:out?format=csv", "--drain"]
    return [s.command(*copy, *options).code for options in ([], ["--state-dir", "state"], ["--state-dir", "state", "--strict"])]


def terminated(s):
    running = s.start("copy", SOURCE, "-?format=raw")
    assert running.wait_until(lambda: running.output_size == len(s.bytes("in.jsonl"))), running.text
    running.process.send_signal(signal.SIGTERM)
    return running.end(), running.text


def effectively_once(s):
    ends = file("in.jsonl", source_metadata=True), file("${PWD}/parts", name_by="source_position")
    return s.attempt(*ends, required_delivery="effectively_once")


ROWS = [
    Row("drained copy / run", lambda s: (s.copy(SOURCE, TARGET).code, s.attempt(file("in.jsonl"), file("out")).code, s.lines()),
        (0, 0, IN + IN)),
    Row("bad flag", lambda s: s.command("copy", SOURCE, TARGET, "--nope"), (2, saying("--nope"))),
    Row("one positional argument", mistakes,
        {"one positional argument": 1, "unknown parameter": 1, "unknown scheme": 1, "missing source": 1},
        differs="the same codes, but `ipc://` is supported"),
    Row("rows dropped", refused_rows, [1, 0, 3],
        differs="no row is dropped; `copy` exits with 1, or with `--state-dir` stores dead letters and exits with 0 (3 with `--strict`)"),
    Row("SIGTERM", terminated, (0, Like(r"stopped +5 +5 "))),
    Row("required_delivery", effectively_once, (2, saying("a new id")),
        differs="**refused here too**, and `copy` also reports at least once: the lines of a file have no stable id"),
    Row("errors print a stack backtrace", lambda s: s.copy(SOURCE + "&formt=raw", TARGET),
        (1, Like(r'\ASOURCE: .* has no parameter "formt".*\n\Z')), differs="only the message is printed"),
]
