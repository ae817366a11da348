#include "harness/check/judge/registry_requests.h"

#include <algorithm>
#include <map>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {

RegistryRequest::RegistryRequest(const clients::Audit::RegistryCall& observed)
    : call(observed),
      body(cluster::parse_object(call.body).value_or(cluster::json::object())),
      response(cluster::parse_object(call.response).value_or(cluster::json::object())) {
  static const std::map<std::string, SchemaCall::Kind> kRoutes = {
      {"POST subjects/*/versions", SchemaCall::Kind::add},
      {"POST subjects/*", SchemaCall::Kind::find},
      {"GET subjects/*/versions/*", SchemaCall::Kind::fetch},
      {"POST compatibility/subjects/*/versions", SchemaCall::Kind::test},
      {"DELETE subjects/*/versions/*", SchemaCall::Kind::remove},
      {"PUT config/*", SchemaCall::Kind::set_level}};
  const std::pair<std::string, std::string> target = absl::StrSplit(call.path, absl::MaxSplits('?', 1));
  for (const auto option : absl::StrSplit(target.second, '&', absl::SkipEmpty()))
    has_options = has_options || !absl::EndsWithIgnoreCase(option, "=false");
  std::vector<std::string> parts = absl::StrSplit(target.first, '/', absl::SkipEmpty());
  const std::size_t at = call.path.starts_with("/compatibility/") ? 2 : 1;
  // Each context has ids of its own.
  if (parts.size() <= at || absl::StrContains(call.subject, ":")) return;
  if (std::int64_t id = 0;
      call.path.starts_with("/schemas/ids/") && !has_options && absl::SimpleAtoi(parts.back(), &id))
    wanted_id = id;
  parts[at] = "*";
  const std::string named = parts.size() > at + 2 ? std::exchange(parts[at + 2], "*") : "0";
  wants_latest = named == "latest" && call.method == "GET";
  const auto route = kRoutes.find(call.method + " " + absl::StrJoin(parts, "/"));
  if (route == kRoutes.end() || (!wants_latest && (!absl::SimpleAtoi(named, &version) || version < 0)))
    return;
  version = json_access::number_at(response, "version", version);
  const std::string level = json_access::text_at(body, "compatibility");
  if (call.method != "PUT" ||
      (body.size() == 1 && !level.empty() && std::ranges::none_of(level, absl::ascii_islower)))
    kind = route->second;
}

bool RegistryRequest::may_change() const {
  const bool only_reads = call.method == "GET" || call.method == "HEAD" || kind == SchemaCall::Kind::find ||
                          call.path.starts_with("/compatibility/");
  return !only_reads && call.status / 100 != 4;
}

bool RegistryRequest::may_change_rules() const {
  return may_change() && !kind && call.method == "PUT" &&
         !(body.size() == 1 && body.contains("compatibility"));
}

std::string RegistryRequest::schema_type() const {
  return json_access::optional_text(json_access::member(carrier(), "schemaType")).value_or("AVRO");
}

bool RegistryRequest::has_plain_schema() const {
  return !has_options && std::ranges::all_of(carrier(), [this](const auto& field) {
    const bool is_empty =
        field.value().is_null() || (field.value().is_array() && field.value().get_array().empty());
    const bool is_extra = call.method == "POST" ? field.key() != "schema" && field.key() != "schemaType"
                                                : field.key() == "references" || field.key() == "metadata" ||
                                                      field.key() == "ruleSet";
    return is_empty || !is_extra;
  });
}

}  // namespace wt::harness::scenario
