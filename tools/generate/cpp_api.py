"""Writes the typed interface of the C++ library."""
from __future__ import annotations

from model import NOTICE, Api, Command, Struct, Type, comment

SCALARS = {"bool": "bool", "int32": "std::int32_t", "int64": "std::int64_t", "decimal": "double",
           "string": "std::string", "loose": "std::string", "json": "Json"}

HEAD = f"""// {NOTICE}
//
// Every control command with its types. The clock, waits and the recording are functions of Cluster itself.
//
//   wavetank::api::Client api(sim);
//   for (const auto& record : api.read_records({{"orders"}}).records) use(record.value);
#pragma once

#include "wavetank/api_values.h"

// clang-format off
namespace wavetank {{
inline namespace v1 {{
namespace api {{"""

CLIENT = """
// Each method runs one command, and throws Error when the cluster rejects it. The cluster must outlive the client.
class Client {
 public:
  explicit Client(Cluster& cluster) : cluster_(&cluster) {}"""

TAIL = """
 private:
  Cluster* cluster_;
};

}  // namespace api
}  // namespace v1
}  // namespace wavetank
// clang-format on
"""


def _type_name(value: Type, optional: bool = False) -> str:
    if value.kind == "list":
        return f"std::vector<{_type_name(value.element)}>"
    if value.kind == "map":
        return f"std::map<std::string, {_type_name(value.element)}>"
    name = value.name or SCALARS[value.kind]
    return f"std::optional<{name}>" if optional or value.nullable else name


def _struct(struct: Struct) -> list[str]:
    lines = ["", f"struct {struct.name} {{"]
    for field in struct.fields:
        lines += [*comment("  // ", field.help), f"  {_type_name(field.type, not field.required)} {field.name}{{}};"]
    parameters = "Self& self, Visit visit" if struct.fields else "Self&, Visit"
    return [*lines, "  template <class Self, class Visit>", f"  static void for_each_field({parameters}) {{",
            *(f'    visit("{field.name}", self.{field.name});' for field in struct.fields), "  }", "};"]


def _method(command: Command) -> list[str]:
    fields = command.request.fields
    default = "" if any(field.required for field in fields) else " = {}"
    parameter, request = (f"const {command.request.name}& fields{default}", "fields") if fields else ("", "Nothing()")
    verb = "get" if command.kind == "query" else "do"
    result = command.response.name if command.response.fields else "void"
    call = f'detail::call<{result}>(*cluster_, "{verb}", "{command.name}", {request})'
    return [*comment("  // ", command.summary), f"  {result} {command.method}({parameter}) const {{",
            f"    return {call};", "  }"]


def render(api: Api) -> str:
    types = [line for struct in api.requests + api.responses for line in _struct(struct)]
    methods = [line for command in api.commands for line in _method(command)]
    return "\n".join([HEAD, *types, CLIENT, *methods, TAIL])
