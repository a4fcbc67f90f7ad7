#!/usr/bin/env python3
"""Generates the configuration types of the Python and Node packages from `mqbridge schema`.

usage: config_types.py write|check PROGRAM PLUGIN_DIRECTORY"""

import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
NOTICE = "The types of configurations. bindings/config_types.py generates this file from the schema."
PUBLIC_NAMES = {
    "route": "RouteConfig",
    "input": "InputConfig",
    "output": "OutputConfig",
    "step": "StepConfig",
    "input-middleware": "InputMiddlewareConfig",
    "output-middleware": "OutputMiddlewareConfig",
    "file": "RouteFileConfig",
}
EMBEDDED_FILE_KEYS = ("edition", "routes", "endpoints", "step_lists", "env_vars", "envVars")


@dataclasses.dataclass
class Language:
    """The syntax of types, as format strings."""

    path: str
    header: str
    scalars: dict[str, str]
    variable: str  # a string with ${NAME}, which can stand for any scalar
    literal: str
    number_literal: str
    array: str
    mapping: str
    optional_field: str
    required_field: str
    record: str
    empty_record: str


PYTHON = Language(
    path="python/mqbridge/config.py",
    header=f'"""{NOTICE}"""\n\n# ruff: noqa: E501, F401, UP013\nfrom collections.abc import Mapping, Sequence\nfrom os import PathLike\n'
    "from typing import Any, Literal, Required, TypedDict\n\n_String = str | PathLike[str]\n",
    scalars={"string": "_String", "integer": "int", "number": "float", "boolean": "bool", "null": "None", "any": "Any"},
    variable="",  # `str` would also accept every misspelt choice
    literal="Literal[{!r}]",
    number_literal="Literal[{}]",
    array="Sequence[{}]",
    mapping="Mapping[str, {}]",
    optional_field='    "{}": "{}",\n',
    required_field='    "{}": Required["{}"],\n',
    record='{name} = TypedDict("{name}", {{\n{fields}}}, total=False)\n',
    empty_record='{name} = TypedDict("{name}", {{}})\n',
)
TYPESCRIPT = Language(
    path="node/src/config.ts",
    header=f"// {NOTICE}\n/* eslint-disable max-len */\n" + "type Variable = `${string}\\${${string}`;\n",
    scalars={"string": "string", "integer": "number | bigint", "number": "number", "boolean": "boolean", "null": "null", "any": "unknown"},
    variable="Variable",
    literal='"{}"',
    number_literal="{}",
    array="ReadonlyArray<{}>",
    mapping="Record<string, {}>",
    optional_field='  "{}"?: {};\n',
    required_field='  "{}": {};\n',
    record="export interface {name} {{\n{fields}}}\n",
    empty_record="export type {name} = Record<string, never>;\n",
)


class Generator:
    """Translates definitions. Records with the same fields, such as those of a type's aliases, share one declaration."""

    def __init__(self, definitions: dict[str, Any], language: Language) -> None:
        self.definitions = definitions
        self.language = language
        self.names_by_fields: dict[str, str] = {}
        self.declarations: dict[str, str] = {}

    def source(self) -> str:
        for key, name in PUBLIC_NAMES.items():
            self.type_of(self.definitions[key], name)
        return "\n".join([self.language.header, *self.declarations.values()])

    def type_of(self, schema: Any, name: str) -> str:
        return " | ".join(dict.fromkeys(filter(None, self.alternatives(schema, name))))

    def alternatives(self, schema: Any, name: str) -> list[str]:
        language = self.language
        if schema is True:
            return [language.scalars["any"]]
        if "$ref" in schema:
            return self.reference(schema["$ref"].rpartition("/")[2])
        if "anyOf" in schema:
            return [text for form in schema["anyOf"] for text in self.alternatives(form, name)]
        if "enum" in schema or "const" in schema:
            choices = schema.get("enum") or [schema["const"]]
            return [self.literal(choice) for choice in choices]
        if schema.get("pattern") == r"\$\{":
            return [language.variable]
        kind = schema.get("type", "any")
        if isinstance(kind, list):
            return [self.type_of(schema | {"type": member}, name) for member in kind]
        if kind == "array":
            return [language.array.format(self.type_of(schema.get("items", True), name))]
        if kind != "object":
            return [language.scalars[kind]]
        values = schema.get("additionalProperties", True)
        if values is False or "propertyNames" in schema.get("else", {}):
            return [self.record(schema, name)]
        return [language.mapping.format(self.type_of(True if "properties" in schema else values, name))]

    def literal(self, value: str | int | None) -> str:
        if value is None:
            return self.language.scalars["null"]
        return (self.language.literal if isinstance(value, str) else self.language.number_literal).format(value)

    def reference(self, key: str) -> list[str]:
        """Only public types are recursive, so their records are named here instead of being visited."""
        schema = self.definitions[key]
        if key not in PUBLIC_NAMES:
            return self.alternatives(schema, "_" + camel_case(key))
        return [PUBLIC_NAMES[key] if "properties" in form else self.type_of(form, "") for form in schema.get("anyOf", [schema])]

    def record(self, schema: dict[str, Any], name: str) -> str:
        fields = ""
        for key, value in schema.get("properties", {}).items():
            syntax = self.language.required_field if key in schema.get("required", ()) else self.language.optional_field
            fields += syntax.format(key, self.type_of(value, "_" + name.lstrip("_") + camel_case(key)))
        if fields not in self.names_by_fields or name in PUBLIC_NAMES.values():
            while name in self.declarations:
                name += "_"
            self.names_by_fields[fields] = name
            syntax = self.language.record if fields else self.language.empty_record
            self.declarations[name] = syntax.format(name=name, fields=fields)
        return self.names_by_fields[fields]


def camel_case(key: str) -> str:
    return "".join(word.capitalize() for word in re.split(r"[\W_]", key))


def read_definitions(program: str, libraries: list[pathlib.Path]) -> dict[str, Any]:
    """Runs a copy of the program, which does not find the test plugins of its build."""
    with tempfile.TemporaryDirectory() as directory:
        copy = pathlib.Path(directory, "bin/mqbridge")
        copy.parent.mkdir()
        shutil.copy(program, copy)
        environment = {key: value for key, value in os.environ.items() if not key.startswith("MQB_")}
        command = [str(copy), "schema", *(f"--plugin={library}" for library in libraries)]
        schema = json.loads(subprocess.check_output(command, env=environment))
    file_keys = {key: schema["then"]["properties"][key] for key in EMBEDDED_FILE_KEYS}
    schema["$defs"]["route"]["properties"]["edition"] = file_keys["edition"]  # a route can be a whole file
    return {**schema["$defs"], "file": {"type": "object", "properties": file_keys, "additionalProperties": False}}


def main() -> None:
    if len(sys.argv) != 4 or sys.argv[1] not in ("write", "check"):
        sys.exit(__doc__)
    action, program, directory = sys.argv[1:]
    plugins = sorted(manifest.parent.name for manifest in HERE.parent.glob("plugins/*/manifest"))
    libraries = [pathlib.Path(directory, f"libmqb_{plugin}.so").resolve() for plugin in plugins]
    if missing := [library.name for library in libraries if not library.exists()]:
        sys.exit(f"the types need every plugin; build {', '.join(missing)}")
    definitions = read_definitions(program, libraries)
    for language in (PYTHON, TYPESCRIPT):
        source = Generator(definitions, language).source()
        path = HERE / language.path
        if action == "write":
            path.write_text(source)
        elif path.read_text() != source:
            sys.exit(f"{path} is out of date; run: python3 bindings/config_types.py write {program} {directory}")


if __name__ == "__main__":
    main()
