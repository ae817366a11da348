#include "wavetank/api_values.h"

#include "harness/embed/api/cluster_impl.h"
#include "sim/cluster/commands/command.h"

namespace wavetank {
inline namespace v1 {
namespace api::detail {
namespace {

namespace json = wt::cluster::json;
using wt::cluster::commands::Command;

json::value value_to_json(const Value& value) {
  if (value.kind == Value::Kind::null) return nullptr;
  if (value.kind == Value::Kind::string) return json::value(wt::cluster::json_view(value.text));
  if (value.kind == Value::Kind::literal) {
    boost::system::error_code error;
    json::value parsed = json::parse(value.text, error);
    if (error)
      throw Error(ErrorCode::invalid_argument, "'" + value.text + "' is not JSON: " + error.message() + ".");
    return parsed;
  }
  if (value.kind == Value::Kind::list) {
    json::array items;
    for (const Value& item : value.items) items.push_back(value_to_json(item));
    return items;
  }
  json::object members;
  for (const Value& item : value.items) members[item.name] = value_to_json(item);
  return members;
}

Value value_from_json(const json::value& from) {
  if (from.is_null()) return {};
  if (from.is_string()) return {Value::Kind::string, std::string(wt::cluster::view(from.get_string()))};
  if (from.is_primitive()) return {Value::Kind::literal, json::serialize(from)};
  Value out{from.is_array() ? Value::Kind::list : Value::Kind::object};
  if (from.is_array()) {
    for (const json::value& item : from.get_array()) out.items.push_back(value_from_json(item));
  } else {
    for (const auto& member : from.get_object())
      out.items.emplace_back(value_from_json(member.value())).name = wt::cluster::key_of(member);
  }
  return out;
}

}  // namespace

std::string json_text(const Value& value) {
  return json::serialize(value_to_json(value));
}

Value run_command(Cluster& cluster, const char* verb, const char* name, const Value& request) {
  const bool is_query = std::string_view(verb) == "get";
  const Command* const command =
      wt::cluster::commands::find(is_query ? Command::Kind::query : Command::Kind::change, name);
  if (command == nullptr)
    throw Error(ErrorCode::invalid_argument,
                "This library is older than its header, and lacks '" + std::string(name) + "'.");
  const wt::StatusOr<json::object> prepared = prepare(*command, value_to_json(request).as_object());
  if (!prepared.ok()) v1::detail::ClusterImpl::raise(prepared.status());
  const std::string text = v1::detail::request_text(*prepared);
  return value_from_json(v1::detail::unwrap(is_query ? cluster.query(text) : cluster.execute(text)));
}

}  // namespace api::detail
}  // namespace v1
}  // namespace wavetank
