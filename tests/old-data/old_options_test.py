"""`describe --json` still has every option, type, default and enum value of each release, for the plugin in MQB_DESCRIBED."""

import gzip
import json
import os
import pathlib

import bridge

DESCRIPTIONS = sorted(pathlib.Path(__file__).parent.glob("describe-*.json.gz"))
EQUAL = ("kind", "default", "const", "media_type")
MAY_GROW = ("sides", "type", "enum", "x-mqb-aliases")
NESTED = ("schema", "items", "additionalProperties")


def listed(value):
    return value if isinstance(value, list) else [value]


def losses(old, new, path):
    """What a description or a schema has lost. Additions and other keywords, such as `description`, do not count."""
    if not isinstance(old, dict) or not isinstance(new, dict):
        if old is not False and old != new:
            yield f"{path} was removed or changed"
        return
    for key in EQUAL:
        if key in old and (key not in new or json.dumps(old[key], sort_keys=True) != json.dumps(new[key], sort_keys=True)):
            yield f"{path}: the {key} was {json.dumps(old[key])}"
    for key in MAY_GROW:
        yield from (f"{path}: {key} lacks {value}" for value in listed(old.get(key, [])) if value not in listed(new.get(key, [])))
    yield from (f"{path}: {name} is now required" for name in new.get("required", []) if name not in old.get("required", []))
    for key in NESTED:
        if key in old:
            yield from losses(old[key], new.get(key), f"{path}/{key}")
    for key in ("properties", "$defs"):
        for name, schema in old.get(key, {}).items():
            yield from losses(schema, new.get(key, {}).get(name), f"{path}/{name}")
    for key in ("oneOf", "anyOf"):
        for index, schema in enumerate(old.get(key, [])):
            if all(any(losses(schema, choice, path)) for choice in new.get(key, [])):
                yield f"{path}: no choice of {key} covers the former choice {index}"


class Options(bridge.Case):
    def test_nothing_was_removed_or_redefined(self):
        releases = [json.loads(gzip.decompress(path.read_bytes())) for path in DESCRIPTIONS]
        released = [entry for release in releases for entry in release.get(os.environ["MQB_DESCRIBED"], {}).items()]
        self.assertTrue(released)
        for name, description in released:
            done = self.bridge("describe", name, "--json")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(list(losses(description, json.loads(done.stdout), name)), [])

    def test_the_comparison_finds_each_kind_of_loss_and_allows_additions(self):
        option = {"type": ["string", "null"], "default": 1, "enum": ["a", "b"], "description": "Before."}
        old = {"properties": {"mode": option}}
        grown = option | {"enum": ["a", "b", "c"], "description": "After."}
        self.assertEqual(list(losses(old, {"properties": {"mode": grown, "new": {}}}, "")), [])
        changed = [{"mode": option | change} for change in ({"type": "string"}, {"default": True}, {"enum": ["a"]})]
        for new in [{"properties": properties} for properties in (*changed, {})] + [old | {"required": ["mode"]}]:
            self.assertEqual(len(list(losses(old, new, ""))), 1, new)


if __name__ == "__main__":
    bridge.main()
