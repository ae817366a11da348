"""Writes the schema of scenario files."""
from __future__ import annotations

import pathlib
import string
from collections.abc import Iterable

from model import NOTICE, Api, Command, Field, Type, comment

SCALARS = {"bool": "bool", "int32": "int32", "int64": "int64", "decimal": "double",
           "string": "string", "loose": "string", "json": "string"}
# In a program the client is known, so the commands with these messages have no field left.
EMPTY_IN_PROGRAMS = ("Client", "Transaction")
FIRST_STEP_NUMBER = 10


def _type_name(value: Type) -> str:
    return value.name if value.kind == "object" else SCALARS[value.kind]


def _declaration(field: Field) -> str:
    """Returns the declaration with `{}` in the place of its number."""
    special = field.schema.get("x-scenario", {})
    name = special.get("name", field.name)
    option = "" if name == field.name else f' [json_name = "{field.name}"]'
    if field.type.kind == "map":
        return f"map<string, {_type_name(field.type.element)}> {name} = {{}}{option};"
    label, value = ("repeated", field.type.element) if field.type.kind == "list" else ("optional", field.type)
    return f"{label} {special.get('type') or _type_name(value)} {name} = {{}}{option};"


def _message(name: str, fields: Iterable[Field]) -> str:
    lines = [line for number, field in enumerate(fields, 1)
             for line in (*comment("  // ", field.help), "  " + _declaration(field).format(number))]
    return "\n".join([f"message {name} {{", *lines, "}"]) if lines else f"message {name} {{}}"


def _step_declarations(command: Command) -> list[str]:
    """Returns the declarations with `{}` in the place of their numbers."""
    if command.step_with_fields == command.name:
        return [f"{command.scenario_message} {command.name} = {{}};  // {command.summary}"]
    return [f"Nothing {command.name} = {{}};  // {command.summary}",
            f'{command.scenario_message} {command.step_with_fields} = {{}} [json_name = "{command.name}"];'
            "  // Does the same, and takes fields."]


def _steps(declarations: list[str], first_number: int) -> str:
    return "\n".join("    " + line.replace("{}", str(number), 1)
                     for number, line in enumerate(declarations, first_number))


def _operations(commands: list[Command]) -> str:
    def message_of(command: Command) -> str:
        return "Nothing" if command.scenario_message in EMPTY_IN_PROGRAMS else command.scenario_message

    return "\n".join(f"    {message_of(command)} {command.name} = {number};"
                     for number, command in enumerate(commands, 1))


def _expectation(field: Field) -> str | None:
    """A list is expected by its length unless its definition names a message, and an object cannot be expected."""
    if "x-scenario" in field.schema or field.type.kind == "map":
        return _declaration(field)
    if field.type.kind in ("list", "int32"):
        return f"optional int64 {field.name} = {{}};"
    return None if field.type.kind == "object" else _declaration(field)


def _merge(messages: dict[str, dict[str, Field]], name: str, fields: list[Field]) -> None:
    for field in fields:
        messages.setdefault(name, {}).setdefault(field.name, field)
    messages.setdefault(name, {})


def render(api: Api) -> str:
    messages: dict[str, dict[str, Field]] = {}
    expected: dict[str, str] = {}
    for command in api.commands:
        _merge(messages, command.scenario_message, command.request.fields)
        for field in command.response.fields:
            if (declaration := _expectation(field)) is not None:
                expected.setdefault(field.name, declaration)
            if field.type.kind == "list" and field.type.element.kind == "object" and "x-scenario" in field.schema:
                _merge(messages, field.schema["x-scenario"]["type"], api.struct(field.type.element.name).fields)
    for part in api.request_parts:
        _merge(messages, part.name, part.fields)
    for fields in list(messages.values()):
        for field in fields.values():
            inner = field.type.element if field.type.kind == "list" else field.type
            if inner.kind == "object":
                _merge(messages, inner.name, api.struct(inner.name).fields)
    changes = [command for command in api.commands if command.kind == "change"]
    queries = [command for command in api.commands if command.kind == "query"]
    change_steps = [line for command in changes for line in _step_declarations(command)]
    query_steps = [line for command in queries for line in _step_declarations(command)]
    template = string.Template(pathlib.Path(__file__).with_name("scenario.proto.in").read_text(encoding="utf-8"))
    return f"// {NOTICE}\n" + template.substitute(
        changes=_steps(change_steps, FIRST_STEP_NUMBER),
        queries=_steps(query_steps, FIRST_STEP_NUMBER + len(change_steps)),
        expectations="\n".join("  " + line.format(number) for number, line in enumerate(expected.values(), 2)),
        operations=_operations([command for command in changes if command.in_programs]),
        messages="\n\n".join(_message(name, fields.values()) for name, fields in messages.items()))
