"""Writes the reference pages of the commands and of the fault points."""
from __future__ import annotations

import itertools
import json

from model import NOTICE, Api, Command, Field, Schema, Struct, Type

SCALARS = {"bool": "boolean", "int32": "integer", "int64": "integer", "decimal": "number", "string": "string",
           "loose": "string or other JSON", "json": "any JSON"}
BOUNDS = (("minimum", "maximum", ""), ("minItems", "maxItems", " items"),
          ("minProperties", "maxProperties", " entries"), ("minLength", "maxLength", " bytes"))

COMMANDS_HEAD = f"""<!-- {NOTICE} -->
# Command reference

This page lists every control command with its fields. [The control API](control-api.md) explains how to call a
command from each language and over HTTP, and what its errors mean."""

POINTS_HEAD = f"""<!-- {NOTICE} -->
# Fault point reference

This page lists every fault point in the order in which a request passes them.
[Faults](../embed/faults.md) explains rules,
filters and actions."""


def _type_text(value: Type) -> str:
    if value.is_container:
        text = f"{value.kind} of {_type_text(value.element)}"
    else:
        text = f"[{value.name}](#{value.name.lower()})" if value.name else SCALARS[value.kind]
    return f"{text} or null" if value.nullable and value.kind != "loose" else text


def _limits(field: Field) -> str:
    if "enum" in field.schema:
        return ", ".join(f"`{choice}`" for choice in field.schema["enum"])
    for low_key, high_key, unit in BOUNDS:
        low, high = field.schema.get(low_key), field.schema.get(high_key)
        if low is not None and high is not None:
            return f"{low} to {high}{unit}"
        if low is not None:
            return "not empty" if unit else f"at least {low}"
    return ""


def _row(field: Field, *cells: str) -> str:
    in_scenarios = field.schema.get("x-scenario", {}).get("name", field.name)
    name = f"`{field.name}`" + ("" if in_scenarios == field.name else f" (`{in_scenarios}` in a scenario file)")
    return f"| {name} | {_type_text(field.type)} | {' | '.join(cells)} |"


def _request_table(struct: Struct) -> list[str]:
    def default(field: Field) -> str:
        return "required" if field.required else f"`{field.default}`" if field.default else ""

    if not struct.fields:
        return []
    return ["", "| Field | Type | Default | Values | Meaning |", "|---|---|---|---|---|",
            *(_row(field, default(field), _limits(field), field.description) for field in struct.fields)]


def _response_table(struct: Struct) -> list[str]:
    return ["", "| Field | Type | Present | Meaning |", "|---|---|---|---|",
            *(_row(field, "always" if field.required else "sometimes", field.help) for field in struct.fields)]


def _command(command: Command) -> list[str]:
    facts = [f"* Route: {route}" for route in command.routes]
    if command.kind != "session":
        second = "" if command.step_with_fields == command.name else f", or `{command.step_with_fields}` with fields"
        facts.append(f"* Scenario step: `{command.name}`{second}")
    if command.example:
        facts.append(f"* Example: `{json.dumps(command.example, separators=(',', ':'))}`")
    if command.response.fields:
        facts.append(f"* Response: {_type_text(Type('object', name=command.response.name))}")
    return ["", f"### `{command.method}`", "", command.summary, "", *facts, *_request_table(command.request)]


def render_commands(api: Api) -> str:
    subjects = [(title, list(group)) for title, group in itertools.groupby(api.commands, lambda one: one.subject)]
    lines = [COMMANDS_HEAD, "", "| Subject | Commands |", "|---|---|"]
    for title, commands in subjects:
        lines.append(f"| {title} | {', '.join(f'[`{one.method}`](#{one.method})' for one in commands)} |")
    for title, commands in subjects:
        lines += ["", f"## {title}", *(line for command in commands for line in _command(command))]
    lines += ["", "## Parts of requests"]
    for struct in api.request_parts:
        lines += ["", f"### {struct.name}", *(_request_table(struct) or ["", "This is an empty object."])]
    lines += ["", "## Responses"]
    for struct in api.responses:
        lines += ["", f"### {struct.name}", *_response_table(struct)]
    return "\n".join(lines) + "\n"


def render_points(points: Schema) -> str:
    def names(actions: list[str]) -> str:
        return ", ".join(f"`{action}`" for action in actions)

    about = points["about"]
    common = [action for action in about[0]["actions"] if all(action in point["actions"] for point in about)]
    lines = [POINTS_HEAD, "", f"Every point allows the actions {names(common)}.", "",
             "| Point | State at the point | Further actions |", "|---|---|---|"]
    for point in about:
        further = [action for action in point["actions"] if action not in common]
        lines.append(f"| `{point['point']}` | {point['where'][0].upper()}{point['where'][1:]}. | {names(further)} |")
    lines += ["", "These names stand for a point with a filter on the API that they name:", "",
              "| Name | Point |", "|---|---|",
              *(f"| `{alias}` | `{point}` |" for alias, point in points["aliases"].items()), "",
              "A rule at `metadata.session` is refused, because the metadata store has "
              "no sessions."]
    return "\n".join(lines) + "\n"
