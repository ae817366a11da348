#include "harness/core/control/routes.h"

#include <charconv>

#include "harness/core/control/openapi.h"
#include "harness/core/control/session_commands.h"
#include "harness/core/report/pages.h"
#include "sim/cluster/commands/written_numbers.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;
using cluster::json_view;
using cluster::commands::Command;
using cluster::commands::Type;

ControlCall nothing_there(const std::string& message) {
  ControlCall call;
  call.response = error_response(404, "not_found", message);
  return call;
}

json::object object_in(std::string_view text) {
  return text.empty() ? json::object() : cluster::parse_answer(text);
}

// Returns the kind of a field's value, whether the field is optional or not.
Type::Kind value_kind(const Command& command, std::string_view name) {
  const cluster::commands::Field* const field = command.request().field(name);
  if (field == nullptr) return Type::Kind::text;
  return field->type().kind == Type::Kind::optional ? field->type().item().kind : field->type().kind;
}

bool is_integer(Type::Kind kind) {
  return kind == Type::Kind::int32 || kind == Type::Kind::int64;
}

// Returns the fields that the path and the route itself give. The status is NotFound for a path without a
// target.
StatusOr<json::object> bound_fields(const Route& route, const std::vector<std::string>& parts) {
  json::object fields = object_in(route.definition->fixed);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string& name = route.path_fields[i];
    if (!is_integer(value_kind(*route.command, name))) {
      fields[name] = parts[i];
      continue;
    }
    const json::value number = parameter_value(route, name, parts[i]);
    if (!number.is_int64() || number.get_int64() < 0)
      return make_status(StatusCode::kNotFound,
                         "There is no " + name + " '" + parts[i] + "': a number is expected.");
    fields[name] = number;
  }
  return fields;
}

// Programs may send any body to these routes, which have never read one.
bool ignores_body(const Route& route) {
  if (route.method == "GET") return !route.takes_parameters;
  if (route.method != "DELETE") return route.path == "/v1/topics/{name}/unload";
  return route.path == "/v1/topics/{name}" || route.path == "/v1/rules/{id}" ||
         route.path == "/v1/connections/{id}";
}

ControlCall plan_command_route(const Route& route, const RouteInput& input) {
  const StatusOr<json::object> bound = bound_fields(route, input.parts);
  if (!bound.ok()) return nothing_there(std::string(message_of(bound.status())));
  json::object fields;
  if (!route.definition->body_field.empty()) {
    const std::string name(route.definition->body_field);
    fields[name] = input.body;
    keep_numbers_as_written(route.command->request(),
                            "{\"" + name + "\":" + std::string(input.body_text) + "}", fields);
  } else if (!ignores_body(route)) {
    fields = input.body;
    keep_numbers_as_written(route.command->request(), input.body_text, fields);
  }
  for (const auto& field : *bound) {
    json::value& given = fields[field.key()];
    if (given.is_null()) given = field.value();
    if (given != field.value())
      return unprocessable("The field '" + std::string(cluster::key_of(field)) + "' contradicts the path.");
  }
  ControlCall call = plan_command(*route.command, fields);
  call.success_status = route.definition->status;
  return call;
}

// Turns "{id:group}" into "{id}", and notes that the part gives the field "group".
void take_path(std::string_view path, Route& route) {
  while (!path.empty()) {
    const std::size_t open = std::min(path.find('{'), path.size());
    route.path += path.substr(0, open);
    if (open == path.size()) return;
    const std::string_view inside = path.substr(open + 1, path.find('}') - open - 1);
    const std::size_t colon = inside.find(':');
    route.path += "{" + std::string(inside.substr(0, colon)) + "}";
    route.path_fields.emplace_back(colon == std::string_view::npos ? inside : inside.substr(colon + 1));
    path.remove_prefix(open + inside.size() + 2);
  }
}

std::string example_body(const Route& route) {
  const json::object whole = object_in(route.definition->example.empty() ? route.command->example_request
                                                                         : route.definition->example);
  if (!route.definition->body_field.empty())
    return json::serialize(whole.at(json_view(route.definition->body_field)));
  json::object body;
  for (const auto& field : whole) {
    if (!route.binds(cluster::key_of(field))) body.emplace(field.key(), field.value());
  }
  return body.empty() ? "" : json::serialize(body);
}

Route route_of(const Command& command, const cluster::commands::Route& definition) {
  Route route{definition.method, "", definition.summary.empty() ? command.summary : definition.summary,
              &plan_command_route};
  route.command = &command;
  route.definition = &definition;
  take_path(definition.path, route);
  route.example = example_body(route);
  route.takes_parameters =
      route.method == "GET" && std::ranges::any_of(command.request().fields, [&route](const auto& field) {
        return !route.binds(field.name);
      });
  return route;
}

ControlCall plan_named_command(const Route&, const RouteInput& input) {
  for (const cluster::commands::Subject* subject : all_subjects()) {
    for (const Command& command : subject->commands) {
      if (command.method_name() != input.parts[0]) continue;
      json::object fields = input.body;
      keep_numbers_as_written(command.request(), input.body_text, fields);
      return plan_command(command, fields);
    }
  }
  return nothing_there("There is no command '" + input.parts[0] + "'; GET /v1/openapi.json lists them.");
}

// Each operation of a client has a route of its own, which matches before this one.
ControlCall plan_unknown_operation(const Route&, const RouteInput& input) {
  return nothing_there("A client cannot '" + input.parts[1] + "'.");
}

ControlCall document(std::string body) {
  ControlCall call;
  call.response.body = std::move(body);
  return call;
}

ControlCall plan_page(const Route&, const RouteInput&) {
  ControlCall call = document(std::string(live_page()));
  call.response.is_page = true;
  return call;
}

ControlCall plan_timeline(const Route&, const RouteInput&) {
  ControlCall call;
  call.kind = ControlCall::Kind::story;
  return call;
}

ControlCall plan_addresses(const Route&, const RouteInput&) {
  ControlCall call;
  call.kind = ControlCall::Kind::addresses;
  return call;
}

ControlCall plan_openapi(const Route&, const RouteInput&) {
  return document(json::serialize(openapi_document()));
}

ControlCall plan_route_list(const Route&, const RouteInput&) {
  json::array list;
  for (const Route& route : routes()) {
    json::object item{
        {"method", json_view(route.method)}, {"path", route.path}, {"help", json_view(route.help)}};
    if (!route.example.empty()) item["example"] = json::parse(route.example);
    list.emplace_back(std::move(item));
  }
  json::object out;
  out["routes"] = std::move(list);
  return document(json::serialize(out));
}

std::vector<Route> make_routes() {
  std::vector<Route> all = {
      {"GET", "/", "Returns the live page, for a browser.", &plan_page, "text/html"},
      {"GET", "/v1", "Lists all routes.", &plan_route_list},
      {"GET", "/v1/openapi.json", "Returns the OpenAPI 3.1 document of this API.", &plan_openapi},
      {"GET", "/v1/addresses", "Returns the addresses at which clients reach the cluster.", &plan_addresses},
      {"GET", "/v1/story", "Returns the timeline and the current state as text.", &plan_timeline,
       "text/plain"},
  };
  for (const cluster::commands::Subject* subject : all_subjects()) {
    for (const Command& command : subject->commands) {
      for (const cluster::commands::Route& definition : command.routes)
        all.push_back(route_of(command, definition));
    }
  }
  all.push_back({"POST", "/v1/commands/{command}",
                 "Runs any command by its name. The body is its whole request.", &plan_named_command});
  all.push_back({"POST", "/v1/clients/{name}/{word}",
                 "Lets a simulated client run one of the operations above.", &plan_unknown_operation});
  return all;
}

}  // namespace

bool Route::reads_body() const {
  return method != "GET" && !ignores_body(*this);
}

bool Route::binds(std::string_view field) const {
  return std::ranges::find(path_fields, field) != path_fields.end() ||
         object_in(definition->fixed).contains(json_view(field));
}

std::span<const Route> routes() {
  static const auto* const kRoutes = new std::vector<Route>(make_routes());
  return *kRoutes;
}

json::value parameter_value(const Route& route, std::string_view name, const std::string& text) {
  const Type::Kind kind = value_kind(*route.command, name);
  if (kind == Type::Kind::boolean && (text == "true" || text == "false")) return text == "true";
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_number = error == std::errc() && end == text.data() + text.size();
  if (is_number && (is_integer(kind) || kind == Type::Kind::loose)) return number;
  return json::value(json_view(text));
}

}  // namespace wt::harness
