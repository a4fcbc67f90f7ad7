"""P05: the importer's record of the ConfigDefs equals those of the installed jars. MQB_RECORD=1 rewrites it."""

import os
import pathlib
import re
import subprocess
import textwrap

import bridge
import servers

HERE = pathlib.Path(__file__).resolve().parent
RECORDING = HERE.parent / "import/classes/config_defs.inc"
CONNECTORS = r".*\.(MirrorSource|FileStream\w+|MongoSink|MongoSource|JdbcSink|MariaDb|MongoDb|MySql|Postgres)Connector"
RECORD_CLASSES = r"org\.apache\..*(Converter|\.transforms\..*)|.*\.(ByLogicalTableRouter|EventRouter|ExtractNewRecordState)"


def recording(dump: str) -> str:
    """If two versions of a class have a property, the later line gives its default."""
    classes: dict[str, dict[str, str]] = {}
    for owner, name, default in re.findall(r"(?m)^(.*)\t(.*)\t(.*)$", dump):
        if re.fullmatch(RECORD_CLASSES, owner):
            label = owner.rpartition(".")[2].removesuffix("$Value")
        elif re.fullmatch(CONNECTORS, owner):
            label = owner
        else:
            continue
        pattern = re.sub(r"[(%].*", "*", name)
        has_plain_default = pattern == name and re.fullmatch(r"[\w.,:/${}-]{0,90}", default)
        classes.setdefault(label, {})[pattern] = f"{name}={default}" if has_plain_default else pattern
    text = "// Generated from the jars' ConfigDefs by plugins/connect/tests/config_defs_test.py.\n"
    for label, words in sorted(classes.items()):
        lines = textwrap.wrap(" ".join(sorted(words.values())), 132, break_long_words=False, break_on_hyphens=False)
        text += f'{{"{label}",' + "".join(f'\n "{line} "' for line in lines) + "},\n"
    return text


class RealClasses(bridge.Case):
    def test_the_recording_is_what_the_classes_define(self) -> None:
        subprocess.run([servers.HERE / "install-debezium.sh"], check=True)
        home = pathlib.Path(servers.CACHE) / "debezium"
        folders = [home / name for name in ("mirror", "file", "legacy", "scanned/mongodb")] + sorted(home.glob("plugins/*"))
        command = ["java", "-XX:TieredStopAtLevel=1", "-XX:ActiveProcessorCount=2", "-cp", f"{home}/worker/*"]
        text = recording(subprocess.check_output([*command, HERE / "Definitions.java", *folders], text=True))
        if os.environ.get("MQB_RECORD"):
            RECORDING.write_text(text)
        self.assertEqual(text, RECORDING.read_text())


if __name__ == "__main__":
    bridge.main()
