"""Writes the typed interface of the Java package."""
from __future__ import annotations

import html
import re

from model import NOTICE, Api, Command, Field, Struct, Type, camel_case, doc_comment

BOXED = {"bool": "Boolean", "int32": "Integer", "int64": "Long", "decimal": "Double", "string": "String",
         "loose": "String", "json": "Object"}
PRIMITIVES = {"bool": "boolean", "int32": "int", "int64": "long", "decimal": "double"}

HEAD = f"""// {NOTICE}
package wavetank;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Every control command with its types, which a cluster offers as {{@link Wavetank#api()}}. Each method throws
 * {{@link WavetankException}} when the cluster rejects its command. A field that is absent from a response is null.
 */
public final class Api {{
  private final BiFunction<String, Map<String, Object>, Object> call;

  Api(BiFunction<String, Map<String, Object>, Object> call) {{
    this.call = call;
  }}"""


def _javadoc(indent: str, text: str) -> list[str]:
    return doc_comment(indent, re.sub(r"`([^`]*)`", r"{@code \1}", html.escape(text, quote=False)))


def _type_name(value: Type, boxed: bool = True) -> str:
    if value.kind == "list":
        return f"List<{_type_name(value.element)}>"
    if value.kind == "map":
        return f"Map<String, {_type_name(value.element)}>"
    if not boxed and not value.nullable and value.kind in PRIMITIVES:
        return PRIMITIVES[value.kind]
    return value.name or BOXED[value.kind]


def _converter(value: Type) -> str:
    """Returns the function that turns parsed JSON into this type."""
    if value.is_container:
        return f"{value.kind}Of({_converter(value.element)})"
    return f"{value.name}::new" if value.name else f"ApiObject::as{BOXED[value.kind]}"


def _parameter(field: Field) -> str:
    return f"{_type_name(field.type, boxed=False)} {camel_case(field.name)}"


def _request(struct: Struct) -> list[str]:
    required = [field for field in struct.fields if field.required]
    about = " ".join(f"`{camel_case(field.name)}`: {field.help}" for field in required)
    lines = ["", f"  public static final class {struct.name} extends ApiObject {{",
             *(_javadoc("    ", about) if required else []),
             f"    public {struct.name}({', '.join(map(_parameter, required))}) {{",
             *(f'      set("{field.name}", {camel_case(field.name)});' for field in required), "    }"]
    for field in struct.fields:
        if not field.required:
            name = camel_case(field.name)
            lines += ["", *_javadoc("    ", field.help), f"    public {struct.name} {name}({_parameter(field)}) {{",
                      f'      set("{field.name}", {name});', "      return this;", "    }"]
    return [*lines, "  }"]


def _response(struct: Struct) -> list[str]:
    lines = ["", f"  public static final class {struct.name} extends ApiObject {{",
             f"    {struct.name}(Object json) {{", "      super(json);", "    }"]
    for field in struct.fields:
        lines += ["", *_javadoc("    ", field.help),
                  f"    public {_type_name(field.type, boxed=not field.required)} {camel_case(field.name)}() {{",
                  f'      return get("{field.name}", {_converter(field.type)});', "    }"]
    return [*lines, "  }"]


def _method(command: Command) -> list[str]:
    has_request = bool(command.request.fields)
    parameter, request = (f"{command.request.name} request", "request.fields()") if has_request else ("", "Map.of()")
    call = f'call.apply("{command.method}", {request})'
    result = command.response.name if command.response.fields else "void"
    return ["", *_javadoc("  ", command.summary), f"  public {result} {camel_case(command.method)}({parameter}) {{",
            f"    {call};" if result == "void" else f"    return new {result}({call});", "  }"]


def render(api: Api) -> str:
    lines = [HEAD]
    lines += [line for command in api.commands for line in _method(command)]
    lines += [line for struct in api.requests for line in _request(struct)]
    lines += [line for struct in api.responses for line in _response(struct)]
    return "\n".join([*lines, "}"]) + "\n"
