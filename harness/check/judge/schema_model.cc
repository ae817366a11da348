// Reads the requests to both schema registries as calls of schema_versions.h, and checks the ids.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/schema_versions.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {
namespace {

using clients::Anomaly;
using clients::Fate;
using clients::History;
using cluster::json::object;
using json_access::number_at;
using json_access::text_at;
using SchemaCalls = std::map<std::string, std::vector<SchemaCall>>;

constexpr const char* kOtherSchema =
    "the model knows only plain requests for Avro records with primitive fields";

std::string unjudged_schemas(const std::string& owner, const std::string& reason) {
  return "The schemas of " + owner + " are not judged, because " + reason + ".";
}

std::optional<Anomaly> check_orders(const SchemaCalls& all, const std::string& level,
                                    std::set<std::string>& unjudged) {
  for (const auto& [name, calls] : all) {
    const std::optional<const SchemaCall*> call = find_unexplained(calls, level);
    if (!call) unjudged.insert(unjudged_schemas("'" + name + "'", "too many requests overlap"));
    if (call && *call != nullptr)
      return Anomaly{"schema",
                     "No order of the requests for '" + name + "' explains that " + (*call)->text + "."};
  }
  return std::nullopt;
}

SchemaCalls pulsar_schema_deletions(const clients::Audit& audit) {
  SchemaCalls all;
  for (const clients::Audit::RegistryCall& one : audit.pulsar_admin_calls) {
    const std::string topic = topic_losing_schemas(one.method, one.path);
    if (topic.empty()) continue;
    all[topic].push_back(
        {.kind = SchemaCall::Kind::clear,
         .version = number_at(cluster::parse_object(one.response).value_or(object()), "version", -1),
         .fate = one.status == 200 ? Fate::done : Fate::unknown,
         .begun = one.begun,
         .ended = one.ended,
         .text = "a deletion has got " + one.response});
  }
  return all;
}

std::string use_text(const History::SchemaUse& use) {
  const std::string schema = absl::StrCat("the ", use.type, " schema ", use.definition);
  if (use.version >= 0) return absl::StrCat(schema, " is version ", use.version);
  return absl::StrCat(use.kind == History::SchemaUse::Kind::read ? "a consumer with " : "a producer with ",
                      schema, use.fate == Fate::done ? " was accepted" : " was refused");
}

SchemaCalls pulsar_schema_calls(const History& history, const clients::Audit& audit,
                                std::set<std::string>& unjudged) {
  using Use = History::SchemaUse::Kind;
  const SchemaCalls deletions = pulsar_schema_deletions(audit);
  SchemaCalls all = deletions;
  std::set<std::string> unknown = audit.deleted;
  for (const History::SchemaUse& use : history.schema_uses) {
    if (use.type == "AUTO_CONSUME") continue;
    const std::optional<FlatSchema> schema = parse_flat_schema(use.type, use.definition);
    if (!schema && unknown.insert(use.topic).second)
      unjudged.insert(unjudged_schemas("'" + use.topic + "'", kOtherSchema));
    if (!schema) continue;
    std::vector<SchemaCall>& calls = all[use.topic];
    SchemaCall call{.schema = *schema, .begun = use.begun, .ended = use.ended};
    if (use.kind != Use::write)
      call.kind = use.kind == Use::read ? SchemaCall::Kind::subscribe : SchemaCall::Kind::fetch;
    const auto is_same = [&call](const SchemaCall& other) {
      return other.fate == Fate::unknown && other.kind == call.kind && other.schema == call.schema;
    };
    // A broker that has missed the result of its write tries again if a deletion has come between.
    const bool may_recur = use.kind == Use::write && deletions.contains(use.topic);
    if ((use.fate == Fate::unknown || use.kind == Use::read || may_recur) &&
        std::ranges::none_of(calls, is_same))
      calls.push_back(call);
    call.fate = use.fate;
    call.version = use.version;
    call.text = use_text(use);
    if (use.fate != Fate::unknown) calls.push_back(std::move(call));
  }
  for (const std::string& topic : unknown) all.erase(topic);
  return all;
}

class RegistryModel {
 public:
  explicit RegistryModel(const clients::Audit& audit) : audit_(audit) {}

  std::optional<Anomaly> run(std::set<std::string>& unjudged) {
    for (const clients::Audit::RegistryCall& one : audit_.registry_calls) {
      if (take(one) || one.method == "GET") continue;
      unjudged.insert(
          unjudged_schemas("the registry", "the model does not know " + one.method + " " + one.path));
      return std::nullopt;
    }
    for (const std::string& subject : unknown_subjects_) {
      unjudged.insert(unjudged_schemas("'" + subject + "' and the registry's ids", kOtherSchema));
      calls_.erase(subject);
    }
    return wrong_id_ && unknown_subjects_.empty() ? wrong_id_ : check_orders(calls_, "BACKWARD", unjudged);
  }

 private:
  // Returns false for a request that the model does not know.
  bool take(const clients::Audit::RegistryCall& one) {
    static const std::map<std::string, SchemaCall::Kind> kRoutes = {
        {"POST subjects/*/versions", SchemaCall::Kind::add},
        {"POST subjects/*", SchemaCall::Kind::find},
        {"GET subjects/*/versions/*", SchemaCall::Kind::fetch},
        {"POST compatibility/subjects/*/versions", SchemaCall::Kind::test},
        {"DELETE subjects/*/versions/*", SchemaCall::Kind::remove},
        {"PUT config/*", SchemaCall::Kind::set_level}};
    std::vector<std::string> parts = absl::StrSplit(one.path, '/', absl::SkipEmpty());
    const std::size_t at = one.path.starts_with("/compatibility/") ? 2 : 1;
    if (parts.size() <= at || one.path.find_first_of("?:%") != std::string::npos) return false;
    const object response = cluster::parse_object(one.response).value_or(object());
    if (std::int64_t id = 0; one.path.starts_with("/schemas/ids/") && absl::SimpleAtoi(parts.back(), &id))
      return take_id(one, id, response);
    const std::string subject = std::exchange(parts[at], "*");
    const std::string version = parts.size() > at + 2 ? std::exchange(parts[at + 2], "*") : "0";
    const auto route = kRoutes.find(one.method + " " + absl::StrJoin(parts, "/"));
    if (route == kRoutes.end()) return false;
    SchemaCall call{.kind = route->second,
                    .wants_latest = version == "latest" && one.method == "GET",
                    .begun = one.begun,
                    .ended = one.ended};
    if (!call.wants_latest && (!absl::SimpleAtoi(version, &call.version) || call.version < 0)) return false;
    call.version = number_at(response, "version", call.version) - 1;
    if (!read_bodies(one, response, call)) {
      unknown_subjects_.insert(subject);
      return one.method != "PUT";  // A config can make one subject an alias of another.
    }
    // The registry compares the names of records too.
    const std::string& name = call.schema.name;
    if (!name.empty() && record_names_.try_emplace(subject, name).first->second != name)
      unknown_subjects_.insert(subject);
    const bool changes = call.kind == SchemaCall::Kind::add || one.method == "PUT" || one.method == "DELETE";
    if (changes || call.fate != Fate::unknown) calls_[subject].push_back(std::move(call));
    return true;
  }

  bool read_bodies(const clients::Audit::RegistryCall& one, const object& response, SchemaCall& call) {
    const object body = cluster::parse_object(one.body).value_or(object());
    if (body.size() > 1) return false;
    call.text =
        absl::StrCat(one.method, " ", one.path, " ", one.body, " has got ", one.status, " ", one.response);
    call.level = text_at(body, "compatibility");
    if (one.method == "PUT" && (call.level.empty() || std::ranges::any_of(call.level, absl::ascii_islower)))
      return false;
    if (one.status == 200) call.fate = Fate::done;
    if (one.status == (call.kind == SchemaCall::Kind::add ? 409 : 404) && call.kind != SchemaCall::Kind::test)
      call.fate = Fate::refused;
    if (json_access::member(response, "is_compatible") == false) call.fate = Fate::refused;
    if (one.method != "POST" && !response.contains("schema")) return true;
    const std::optional<FlatSchema> schema =
        parse_flat_schema("AVRO", text_at(one.method == "POST" ? body : response, "schema"));
    if (!schema) return false;
    call.schema = *schema;
    if (response.contains("id")) note_id(number_at(response, "id"), *schema, one);
    return true;
  }

  bool take_id(const clients::Audit::RegistryCall& one, std::int64_t id, const object& response) {
    if (const auto schema = parse_flat_schema("AVRO", text_at(response, "schema"))) note_id(id, *schema, one);
    if (const auto known = ids_.find(id);
        one.status == 404 && known != ids_.end() && known->second.second < one.begun)
      wrong_id_ = {"schema", absl::StrCat("The registry has forgotten the schema with the id ", id, ".")};
    return true;
  }

  void note_id(std::int64_t id, const FlatSchema& schema, const clients::Audit::RegistryCall& one) {
    for (const auto& [other, known] : ids_) {
      if (wrong_id_ || (other == id) == (known.first == schema)) continue;
      wrong_id_ = {"schema",
                   absl::StrCat(one.method, " ", one.path, " has got the id ", id, ", but ",
                                other == id ? "another" : "the same", " schema has the id ", other, ".")};
    }
    ids_.try_emplace(id, schema, one.ended);
  }

  const clients::Audit& audit_;
  SchemaCalls calls_;
  std::map<std::int64_t, std::pair<FlatSchema, History::Moment>> ids_;
  std::map<std::string, std::string> record_names_;
  std::set<std::string> unknown_subjects_;
  std::optional<Anomaly> wrong_id_;
};

}  // namespace

std::string topic_losing_schemas(const std::string& method, const std::string& path) {
  absl::string_view topic = path;
  const bool is_deletion = method == "DELETE" &&
                           absl::ConsumePrefix(&topic, "/admin/v2/schemas/public/default/") &&
                           absl::ConsumeSuffix(&topic, "/schema");
  return is_deletion && !absl::StrContains(topic, "%") && !absl::StrContains(topic, "-partition-")
             ? std::string(topic)
             : "";
}

std::optional<Anomaly> check_schemas(const History& history, const clients::Audit& audit,
                                     std::set<std::string>& unjudged) {
  if (history.schema_uses.empty() && audit.registry_calls.empty()) return std::nullopt;
  if (!audit.schema_strategy) {
    unjudged.insert(
        unjudged_schemas("this run", "a setting or Pulsar's admin API may have changed their rules"));
    return std::nullopt;
  }
  std::optional<Anomaly> found = RegistryModel(audit).run(unjudged);
  return found
             ? found
             : check_orders(pulsar_schema_calls(history, audit, unjudged), *audit.schema_strategy, unjudged);
}

}  // namespace wt::harness::scenario
