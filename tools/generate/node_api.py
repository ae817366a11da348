"""Writes the typed interface of the Node package: its code and its declarations."""
from __future__ import annotations

from model import NOTICE, Api, Command, Struct, Type, camel_case, doc_comment

SCALARS = {"bool": "boolean", "int32": "number", "int64": "number", "decimal": "number", "string": "string",
           "loose": "unknown", "json": "unknown"}

CODE_HEAD = f"""// {NOTICE}
// Every control command, which a cluster offers as `tank.api`. The types are in api.d.ts.
'use strict';

class Api {{
  #call;
  /** @param {{(name: string, request: object) => Promise<unknown>}} call */
  constructor(call) {{
    this.#call = call;
  }}"""


def _annotation(value: Type) -> str:
    if value.kind == "list":
        text = f"Array<{_annotation(value.element)}>"
    elif value.kind == "map":
        text = f"Record<string, {_annotation(value.element)}>"
    else:
        text = value.name or SCALARS[value.kind]
    return f"{text} | null" if value.nullable and text != "unknown" else text


def _interface(struct: Struct) -> list[str]:
    if not struct.fields:
        return ["", f"export type {struct.name} = Record<string, never>;"]
    lines = ["", f"export interface {struct.name} {{"]
    for field in struct.fields:
        choices = " | ".join(f"'{choice}'" for choice in field.schema.get("enum", []))
        lines += [*doc_comment("  ", field.help),
                  f"  {field.name}{'' if field.required else '?'}: {choices or _annotation(field.type)};"]
    return [*lines, "}"]


def _signature(command: Command) -> str:
    fields = command.request.fields
    mark = "" if any(field.required for field in fields) else "?"
    parameter = f"request{mark}: {command.request.name}" if fields else ""
    result = command.response.name if command.response.fields else "void"
    return f"  {camel_case(command.method)}({parameter}): Promise<{result}>;"


def render_declarations(api: Api) -> str:
    lines = [f"// {NOTICE}"]
    for struct in api.requests + api.responses:
        lines += _interface(struct)
    lines += ["", "/** Each method runs one command, and rejects with a WavetankError when the cluster does. */",
              "export class Api {", "  constructor(call: (name: string, request: object) => Promise<unknown>);"]
    for command in api.commands:
        lines += [*doc_comment("  ", command.summary), _signature(command)]
    return "\n".join([*lines, "}"]) + "\n"


def _method(command: Command) -> str:
    parameter, request = ("request = {}", "request") if command.request.fields else ("", "{}")
    ending = "return" if command.response.fields else "await"
    body = f"{ending} this.#call('{command.method}', {request});"
    return f"  async {camel_case(command.method)}({parameter}) {{ {body} }}"


def render_code(api: Api) -> str:
    return "\n".join([CODE_HEAD, *map(_method, api.commands), "}", "", "module.exports = {Api};"]) + "\n"
