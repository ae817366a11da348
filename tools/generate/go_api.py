"""Writes the typed interface of the Go module."""
from __future__ import annotations

from model import NOTICE, Api, Command, Field, Struct, Type, comment

SCALARS = {"bool": "bool", "int32": "int", "int64": "int64", "decimal": "float64", "string": "string",
           "loose": "string", "json": "json.RawMessage"}
INITIALISMS = {"api", "hw", "id", "isr", "json", "leo", "lso", "ppm", "guid"}

HEAD = f"""// {NOTICE}

// Package api has every control command with its types. A cluster offers it as tank.API().
package api

import "encoding/json"

// A Client runs commands. Each method returns an error when the cluster rejects its command.
type Client struct {{
\tcall func(name string, request, response any) error
}}

// NewClient returns a Client that sends each request through call, which fills the response.
func NewClient(call func(name string, request, response any) error) *Client {{
\treturn &Client{{call}}
}}

// Ptr returns a pointer to a value, for an optional field.
func Ptr[T any](value T) *T {{
\treturn &value
}}"""


def _exported(name: str) -> str:
    return "".join(word.upper() if word in INITIALISMS else word.capitalize() for word in name.split("_"))


def _type_name(value: Type, optional: bool = False) -> str:
    if value.kind == "list":
        return f"[]{_type_name(value.element)}"
    if value.kind == "map":
        return f"map[string]{_type_name(value.element)}"
    is_pointer = (optional or value.nullable) and value.kind != "json"
    return ("*" if is_pointer else "") + (value.name or SCALARS[value.kind])


def _field(field: Field) -> str:
    # A flag that is off by default needs no pointer.
    optional = not field.required and field.schema.get("default") is not False
    tag = field.name if field.required else f"{field.name},omitempty"
    return "\n".join([*comment("\t// ", field.help),
                      f'\t{_exported(field.name)} {_type_name(field.type, optional)} `json:"{tag}"`'])


def _struct(struct: Struct) -> str:
    """An empty line between the fields keeps gofmt from aligning them."""
    if not struct.fields:
        return f"type {struct.name} struct{{}}"
    return f"type {struct.name} struct {{\n" + "\n\n".join(map(_field, struct.fields)) + "\n}"


def _method(command: Command) -> str:
    name = _exported(command.method)
    parameter, request = (f"request {command.request.name}", "request") if command.request.fields else ("", "nil")
    lines = comment("// ", f"{name} {command.summary[0].lower()}{command.summary[1:]}")
    if not command.response.fields:
        return "\n".join([*lines, f"func (client *Client) {name}({parameter}) error {{",
                          f'\treturn client.call("{command.method}", {request}, nil)', "}"])
    return "\n".join([*lines, f"func (client *Client) {name}({parameter}) ({command.response.name}, error) {{",
                      f"\tvar response {command.response.name}",
                      f'\terr := client.call("{command.method}", {request}, &response)', "\treturn response, err", "}"])


def render(api: Api) -> str:
    return "\n\n".join([HEAD, *map(_method, api.commands), *map(_struct, api.requests + api.responses)]) + "\n"
