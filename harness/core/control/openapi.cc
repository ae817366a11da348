#include "harness/core/control/openapi.h"

#include "absl/strings/ascii.h"
#include "harness/core/control/routes.h"
#include "harness/core/control/session_commands.h"
#include "harness/core/journal/build_info.h"

namespace wt::harness {
namespace {

namespace commands = cluster::commands;
namespace json = cluster::json;
using cluster::json_view;
using commands::Command;
using commands::Field;
using commands::Type;

// Boost.JSON could take a braced list with one member for a copy, so such objects are made here.
json::object with_member(std::string_view name, json::value value) {
  json::object out;
  out[json_view(name)] = std::move(value);
  return out;
}

struct ErrorDetails {
  std::string code;
  std::string message;

  void describe(commands::Table& table) {
    table.name("ErrorDetails");
    table.field(
        "code", code,
        "The kind of error, such as `not_found`, or the protocol's error that a simulated client received.");
    table.field("message", message, "A sentence that says what is wrong.");
  }
};

struct ErrorBody {
  ErrorDetails error;

  void describe(commands::Table& table) {
    table.name("Error");
    table.field("error", error, "The error.");
  }
};

// A request may leave out a field that has a default, whereas a response always has it.
enum class Direction : std::uint8_t { request, response };

bool is_required(const Type& owner, const Field& field, Direction direction) {
  if (direction == Direction::response) return field.type().kind != Type::Kind::optional;
  const auto stands_for_it = [&field](const Field& other) { return other.replaces == field.name; };
  return field.is_required && std::ranges::none_of(owner.fields, stands_for_it);
}

json::object with_bounds(json::object schema, const Field& field, const char* low_name,
                         const char* high_name) {
  if (field.low != Field().low) schema[low_name] = field.low;
  if (field.high != Field().high) schema[high_name] = field.high;
  return schema;
}

json::object json_content(json::object schema, const json::value& example = nullptr) {
  json::object media = with_member("schema", std::move(schema));
  if (!example.is_null()) media["example"] = example;
  return with_member("application/json", std::move(media));
}

class OpenApiWriter {
 public:
  json::object document() {
    for (const commands::Subject* subject : all_subjects()) {
      tags_.push_back(with_member("name", json_view(subject->title)));
      for (const Command& command : subject->commands) add_command(command, subject->title);
    }
    for (const Route& route : routes()) {
      if (route.command == nullptr && route.method == "GET") add_document(route);
    }
    json::object out;
    out["openapi"] = "3.1.0";
    out["info"] = json::object{{"title", "Wavetank control API"}, {"version", json_view(code_version())}};
    out["tags"] = std::move(tags_);
    out["paths"] = std::move(paths_);
    out["components"] = with_member("schemas", std::move(schemas_));
    return out;
  }

 private:
  json::object value_schema(const Type& type, const Field& field, Direction direction) {
    switch (type.kind) {
      case Type::Kind::boolean:
        return with_member("type", "boolean");
      case Type::Kind::int32:
        return with_bounds({{"type", "integer"}, {"format", "int32"}}, field, "minimum", "maximum");
      case Type::Kind::int64:
        return with_bounds({{"type", "integer"}, {"format", "int64"}}, field, "minimum", "maximum");
      case Type::Kind::decimal:
        return {{"type", "number"}, {"minimum", 0}};
      case Type::Kind::text:
        return text_schema(field);
      case Type::Kind::loose:
        return with_member("x-loose", true);
      case Type::Kind::json:
        return {};
      case Type::Kind::optional:
        return value_schema(type.item(), field, direction);
      case Type::Kind::nullable:
        return with_member(
            "anyOf", json::array{value_schema(type.item(), field, direction), with_member("type", "null")});
      case Type::Kind::list:
        return with_bounds({{"type", "array"}, {"items", value_schema(type.item(), Field(), direction)}},
                           field, "minItems", "maxItems");
      case Type::Kind::map:
        return with_bounds(
            {{"type", "object"}, {"additionalProperties", value_schema(type.item(), Field(), direction)}},
            field, "minProperties", "maxProperties");
      case Type::Kind::object:
        break;
    }
    if (!schemas_.contains(json_view(type.name))) {
      json::object schema = object_schema(type, direction, nullptr);
      schemas_[json_view(type.name)] = std::move(schema);
    }
    return with_member("$ref", json_view("#/components/schemas/" + std::string(type.name)));
  }

  static json::object text_schema(const Field& field) {
    json::object schema = with_bounds(with_member("type", "string"), field, "minLength", "maxLength");
    if (!field.choices.empty()) schema["enum"] = json::array(field.choices.begin(), field.choices.end());
    return schema;
  }

  json::object field_schema(const Field& field, Direction direction) {
    json::object schema = value_schema(field.type(), field, direction);
    std::string description(field.description);
    if (!field.replaces.empty())
      description += " It is a shorthand for `" + std::string(field.replaces) + "`.";
    schema["description"] = description;
    if (direction == Direction::request && !field.default_value.is_null())
      schema["default"] = field.default_value;
    if (!field.scenario_name.empty())
      schema["x-scenario"] =
          json::object{{"name", json_view(field.scenario_name)}, {"type", json_view(field.scenario_type)}};
    return schema;
  }

  // With a route, the schema lacks the fields that the route binds.
  json::object object_schema(const Type& type, Direction direction, const Route* route) {
    json::object properties;
    json::array required;
    for (const Field& field : type.fields) {
      if (route != nullptr && route->binds(field.name)) continue;
      properties[json_view(field.name)] = field_schema(field, direction);
      if (is_required(type, field, direction)) required.emplace_back(json_view(field.name));
    }
    json::object schema{{"type", "object"}, {"title", json_view(type.name)}};
    schema["properties"] = std::move(properties);
    if (!required.empty()) schema["required"] = std::move(required);
    if (direction == Direction::request) schema["additionalProperties"] = false;
    return schema;
  }

  json::object response_of(const char* description, const Type& type) {
    return {{"description", description},
            {"content", json_content(value_schema(type, Field(), Direction::response))}};
  }

  json::object operation_of(const Command& command, std::string_view summary, std::string_view tag,
                            int status) {
    json::object responses;
    responses[std::to_string(status)] = response_of("The command has succeeded.", command.response());
    responses["default"] = response_of("The command has failed.", commands::type_of<ErrorBody>());
    json::object operation;
    operation["summary"] = json_view(summary);
    operation["tags"].emplace_array().emplace_back(json_view(tag));
    operation["responses"] = std::move(responses);
    return operation;
  }

  static json::object request_body(json::object schema, const json::value& example) {
    const bool required = schema.contains("required") || schema.contains("minProperties");
    return {{"required", required}, {"content", json_content(std::move(schema), example)}};
  }

  json::object parameter_of(const Type& request, const Field& field, std::string_view name,
                            const char* place) {
    const bool required =
        std::string_view(place) == "path" || is_required(request, field, Direction::request);
    return {{"name", json_view(name)},
            {"in", place},
            {"required", required},
            {"schema", field_schema(field, Direction::request)}};
  }

  json::array parameters_of(const Route& route) {
    const Type& request = route.command->request();
    const json::value example = json::parse(json_view(
        route.definition->example.empty() ? route.command->example_request : route.definition->example));
    json::array parameters;
    std::size_t open = 0;
    for (const std::string& name : route.path_fields) {
      open = route.path.find('{', open) + 1;
      json::object parameter = parameter_of(
          request, *request.field(name), route.path.substr(open, route.path.find('}', open) - open), "path");
      parameter["example"] = example.at(name);
      parameters.emplace_back(std::move(parameter));
    }
    for (const Field& field : request.fields) {
      if (route.takes_parameters && !route.binds(field.name))
        parameters.emplace_back(parameter_of(request, field, field.name, "query"));
    }
    return parameters;
  }

  void add_route(const Route& route, std::string_view tag) {
    const Type& request = route.command->request();
    json::object operation = operation_of(*route.command, route.help, tag, route.definition->status);
    operation["parameters"] = parameters_of(route);
    const std::string_view body_field = route.definition->body_field;
    json::object body = body_field.empty() ? object_schema(request, Direction::request, &route)
                                           : field_schema(*request.field(body_field), Direction::request);
    if (route.reads_body() && (!body_field.empty() || !body.at("properties").get_object().empty()))
      operation["requestBody"] =
          request_body(std::move(body), route.example.empty() ? json::value() : json::parse(route.example));
    add_operation(route.method, route.path, std::move(operation));
  }

  void add_command(const Command& command, std::string_view tag) {
    json::array route_names;
    for (const Route& route : routes()) {
      if (route.command != &command) continue;
      add_route(route, tag);
      const std::string body_field(route.definition->body_field);
      route_names.emplace_back(
          "`" + std::string(route.method) + " " + route.path + "`" +
          (body_field.empty() ? "" : ", whose body is the value of `" + body_field + "`") +
          (route.definition->summary.empty() ? "" : ". " + std::string(route.help)));
    }
    constexpr std::array<const char*, 3> kKinds = {"change", "query", "session"};
    json::object operation = operation_of(command, command.summary, tag, 200);
    operation["operationId"] = command.method_name();
    operation["requestBody"] = request_body(object_schema(command.request(), Direction::request, nullptr),
                                            json::parse(json_view(command.example_request)));
    operation["x-command"] = json::object{{"name", json_view(command.name)},
                                          {"kind", kKinds[static_cast<std::size_t>(command.kind)]},
                                          {"in_programs", command.read_operation != nullptr},
                                          {"routes", std::move(route_names)}};
    add_operation("POST", "/v1/commands/" + command.method_name(), std::move(operation));
  }

  void add_document(const Route& route) {
    const json::object success{{"description", "The document."},
                               {"content", with_member(route.content_type, json::object())}};
    add_operation(route.method, route.path,
                  {{"summary", json_view(route.help)}, {"responses", with_member("200", success)}});
  }

  void add_operation(std::string_view method, const std::string& path, json::object operation) {
    json::value& item = paths_[path];
    if (item.is_null()) item.emplace_object();
    item.get_object()[absl::AsciiStrToLower(std::string(method))] = std::move(operation);
  }

  json::array tags_;
  json::object paths_;
  json::object schemas_;
};

}  // namespace

json::object openapi_document() {
  return OpenApiWriter().document();
}

}  // namespace wt::harness
