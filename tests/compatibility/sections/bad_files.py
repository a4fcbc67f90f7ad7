"""The bad route files: each is refused with the line and the key path that bad/INDEX.md names."""
import re
import shutil

import observations
from config_golden_test import BAD, DIALECT, GOLDEN, finding_of
from rows import Like, Line, Row, Section


def line_of(place, path, mistake, _peer):
    name, numbers = place.split(":")
    # A finding may be more exact than the index, by one key. One about the translated file has its path.
    translated = "routes." + path.removeprefix("routes.").replace("required_delivery", "require")
    key = "" if path == "–" else rf"({re.escape(path)}|{re.escape(translated)})(\.\w+)?: "
    at_its_place = Like(rf"^{name}:({re.sub('[-,]', '|', numbers)}):\d+: {key}")

    def observe(s):
        shutil.copy(GOLDEN / "bad" / name, s.folder)
        return s.command("check", name, *DIALECT), s.command("run", name, *DIALECT)

    row = Row(name, observe, ((2, Like(finding_of(name))), (2, at_its_place)))
    return Line(f"[{name}](../../tests/golden/bad/{name}):{numbers}", f"`{path}`: {mistake}" if key else mistake, row)


INDEX = next(block for block in (GOLDEN / "bad/INDEX.md").read_text().split("\n\n") if block.startswith("|"))
LINES = [line_of(*cells) for cells in observations.table(INDEX)[1]]
assert [line.row.begins for line in LINES] == sorted(BAD), "bad/INDEX.md and BAD name other files"

NOTE = "mq-bridge rejects each file at load time or when the route starts. mqbridge exits with code 2 and names the line and the key path."
SECTION = Section("Invalid route files", [NOTE], ("File and line", "Error"), LINES)
