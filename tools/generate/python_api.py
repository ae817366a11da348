"""Writes the typed interface of the Python package."""
from __future__ import annotations

import keyword

from model import NOTICE, Api, Command, Field, Struct, Type, comment

SCALARS = {"bool": "bool", "int32": "int", "int64": "int", "decimal": "float", "string": "str",
           "loose": "Any", "json": "Any"}

HEAD = f'''# {NOTICE}
"""Every control command with its types, which a cluster offers as `tank.api`."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any, NotRequired, TypedDict, cast
'''

CLIENT = '''

class Api:
    """Each method runs one command, and raises WavetankError when the cluster rejects it."""

    def __init__(self, call: Callable[[str, dict[str, Any]], Any]) -> None:
        self._call = call

    def _run(self, name: str, fields: dict[str, Any]) -> Any:
        return self._call(name, {key: value for key, value in fields.items() if value is not None})'''


def _annotation(value: Type) -> str:
    if value.kind == "list":
        text = f"list[{_annotation(value.element)}]"
    elif value.kind == "map":
        text = f"dict[str, {_annotation(value.element)}]"
    else:
        text = value.name or SCALARS[value.kind]
    return f"{text} | None" if value.nullable and text != "Any" else text


def _struct(struct: Struct) -> list[str]:
    body = []
    for field in struct.fields:
        annotation = _annotation(field.type) if field.required else f"NotRequired[{_annotation(field.type)}]"
        body += [*comment("    # ", field.help), f"    {field.name}: {annotation}"]
    return ["", "", f"class {struct.name}(TypedDict):", *(body or ["    pass"])]


def _argument(field: Field) -> str:
    return f"{field.name}_" if keyword.iskeyword(field.name) else field.name


def _parameter(field: Field) -> str:
    annotation = _annotation(field.type)
    if field.required:
        return f"{_argument(field)}: {annotation}"
    return f"{_argument(field)}: {annotation}{'' if annotation == 'Any' else ' | None'} = None"


def _method(command: Command) -> list[str]:
    fields = command.request.fields
    result = command.response.name if command.response.fields else "None"
    run = f'self._run("{command.method}", fields)'
    lines = ["", f"    def {command.method}(", "        self,", *(["        *,"] if fields else []),
             *(f"        {_parameter(field)}," for field in fields), f"    ) -> {result}:", '        """',
             *comment("        ", command.summary), *([""] if fields else [])]
    for field in fields:
        lines += comment("        ", f":param {_argument(field)}: {field.help}")
    lines += ['        """', "        fields: dict[str, Any] = {",
              *(f'            "{field.name}": {_argument(field)},' for field in fields), "        }"]
    return [*lines, f"        {run}" if result == "None" else f'        return cast("{result}", {run})']


def render(api: Api) -> str:
    types = [line for struct in api.request_parts + api.responses for line in _struct(struct)]
    methods = [line for command in api.commands for line in _method(command)]
    return "\n".join([HEAD.rstrip(), *types, CLIENT, *methods]) + "\n"
