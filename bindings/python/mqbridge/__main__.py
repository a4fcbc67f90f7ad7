"""Runs the program that a prebuilt wheel contains."""

import os
import pathlib
import signal
import sys


def main() -> None:
    program = pathlib.Path(__file__).parent / "bin/mqbridge"
    if not program.exists():
        sys.exit("mqbridge: a package built from source does not contain the program; install it with ./dev install")
    for number in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores these, and the program would inherit that
        signal.signal(number, signal.SIG_DFL)
    os.execv(program, ["mqbridge", *sys.argv[1:]])


if __name__ == "__main__":
    main()
