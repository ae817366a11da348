#include "harness/check/judge/schema_versions.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {
namespace {

using clients::Fate;

constexpr std::size_t kMostOrders = 2'000;
// Each of the numbers widens to those behind it.
constexpr std::array<std::string_view, 4> kAvroNumbers = {"int", "long", "float", "double"};

bool is_avro_text(const std::string& type) {
  return type == "string" || type == "bytes";
}

bool widens(const std::string& from, const std::string& to) {
  if (is_avro_text(from) || is_avro_text(to)) return is_avro_text(from) && is_avro_text(to);
  const auto* const wider = std::ranges::find(kAvroNumbers, to);
  return from == to || (wider != kAvroNumbers.end() && std::ranges::find(kAvroNumbers, from) < wider);
}

bool widens(const std::vector<std::string>& from, const std::vector<std::string>& to) {
  return std::ranges::all_of(from, [&to](const std::string& written) {
    return std::ranges::any_of(to, [&written](const std::string& read) { return widens(written, read); });
  });
}

bool is_avro_primitive(const std::string& type) {
  return type == "null" || type == "boolean" || is_avro_text(type) ||
         std::ranges::count(kAvroNumbers, type) > 0;
}

bool is_avro_name(const std::string& name) {
  return !name.empty() && !absl::ascii_isdigit(name.front()) &&
         std::ranges::all_of(name, [](char letter) { return letter == '_' || absl::ascii_isalnum(letter); });
}

bool is_default_of(const std::string& type, const cluster::json::value& given) {
  if (type == "null" || type == "boolean") return type == "null" ? given.is_null() : given.is_bool();
  if (is_avro_text(type)) return given.is_string() && (type == "string" || given.get_string().empty());
  if (type == "int") return given.is_int64() && std::in_range<std::int32_t>(given.get_int64());
  return type == "long" ? given.is_int64() : given.is_number();
}

// Returns whether the object has only these members and documentation, which is added to the annotations.
bool take_annotations(const cluster::json::object& from, const std::set<std::string_view>& members,
                      FlatSchema& schema) {
  absl::StrAppend(&schema.annotations, cluster::json::serialize(json_access::member(from, "doc")));
  return std::ranges::all_of(from, [&members](const auto& one) {
    return members.contains(cluster::view(one.key())) || (one.key() == "doc" && one.value().is_string());
  });
}

bool take_field(const cluster::json::value& one, FlatSchema& schema) {
  if (!one.is_object() || !take_annotations(one.get_object(), {"name", "type", "default"}, schema))
    return false;
  FlatSchema::Field field{json_access::text_at(one, "name"), {}, ""};
  const cluster::json::value& type = json_access::member(one, "type");
  for (const cluster::json::value& branch :
       type.is_array() ? type.get_array() : cluster::json::array(1, type)) {
    const std::string name = json_access::optional_text(branch).value_or("");
    if (!is_avro_primitive(name) || std::ranges::count(field.types, name) > 0) return false;
    field.types.push_back(name);
  }
  if ((type.is_array() && field.types.size() < 2) || !is_avro_name(field.name) ||
      std::ranges::count(schema.fields, field.name, &FlatSchema::Field::name) > 0)
    return false;
  if (const cluster::json::value* const given = one.get_object().if_contains("default")) {
    if (!is_default_of(field.types.front(), *given)) return false;
    field.default_json = cluster::json::serialize(*given);
    // The registries compare 1, 1.0 and 1.00 in different ways.
    if (field.types.front() == "float" || field.types.front() == "double")
      schema.annotations += std::exchange(field.default_json, "a number");
  }
  schema.fields.push_back(std::move(field));
  return true;
}

bool can_read(const FlatSchema& reader, const FlatSchema& writer) {
  return reader.type == writer.type &&
         std::ranges::all_of(reader.fields, [&](const FlatSchema::Field& field) {
           const auto written = std::ranges::find(writer.fields, field.name, &FlatSchema::Field::name);
           return written == writer.fields.end() ? !field.default_json.empty()
                                                 : widens(written->types, field.types);
         });
}

struct Versions {
  std::set<std::size_t> applied;  // These calls have taken effect before their response.
  std::string level;
  std::map<std::int64_t, FlatSchema> live{};
  std::map<std::int64_t, FlatSchema> cleared{};
  std::int64_t next = 0;
  std::strong_ordering operator<=>(const Versions&) const = default;

  bool admits(const FlatSchema& schema, std::string_view rule) const {
    if (rule == "NONE" || rule == "ALWAYS_COMPATIBLE") return true;
    for (auto version = live.rbegin(); version != live.rend(); ++version) {
      if (rule == "ALWAYS_INCOMPATIBLE") return false;
      if (!rule.starts_with("FORWARD") && !can_read(schema, version->second)) return false;
      if (!rule.starts_with("BACKWARD") && !can_read(version->second, schema)) return false;
      if (!rule.ends_with("_TRANSITIVE")) break;
    }
    return true;
  }

  // A consumer's schema becomes the first version of an unused topic, which the history cannot tell from a
  // used one.
  bool subscribe(const SchemaCall& call) const {
    if (live.empty() || level == "ALWAYS_INCOMPATIBLE") return true;
    const bool is_own_rule =
        level == "ALWAYS_COMPATIBLE" || level == "BACKWARD_TRANSITIVE" || level == "FULL_TRANSITIVE";
    return admits(call.schema, is_own_rule ? level : "BACKWARD") == (call.fate == Fate::done);
  }

  // Carries out the call, and returns whether its result is the one that its client has got.
  bool apply(const SchemaCall& call) {
    const auto ends = [&call](bool succeeds) {
      return call.fate == Fate::unknown || succeeds == (call.fate == Fate::done);
    };
    auto same = std::ranges::find_if(live, [&call](const auto& one) { return one.second == call.schema; });
    switch (call.kind) {
      case SchemaCall::Kind::add:
        if (same == live.end() && admits(call.schema, level)) same = live.emplace(next++, call.schema).first;
        [[fallthrough]];
      case SchemaCall::Kind::find:
        return ends(same != live.end()) &&
               (call.version < 0 || (same != live.end() && same->first == call.version));
      case SchemaCall::Kind::subscribe:
        if (call.fate != Fate::unknown) return subscribe(call);
        if (live.empty()) live.emplace(next++, call.schema);
        return true;
      case SchemaCall::Kind::fetch:
        if (call.fate == Fate::refused)
          return call.wants_latest ? live.empty() : !live.contains(call.version);
        // The history has only the end of a Pulsar consumer's request, which a deletion may have overtaken.
        if (cleared.contains(call.version)) return cleared.at(call.version) == call.schema;
        return same != live.end() && same->first == call.version &&
               (!call.wants_latest || std::next(same) == live.end());
      case SchemaCall::Kind::test:
        return ends(admits(call.schema, level));
      case SchemaCall::Kind::remove:
        return ends(live.erase(call.version) > 0);
      case SchemaCall::Kind::clear:
        cleared.merge(live);
        return next++ == call.version || call.fate == Fate::unknown;
      case SchemaCall::Kind::set_level:
        level = call.level;
    }
    return true;
  }
};

// Adds each state to which the open calls can lead. Returns false if they are too many.
bool add_orders(std::set<Versions>& states, const std::set<std::size_t>& open,
                const std::vector<SchemaCall>& calls) {
  std::vector<Versions> unvisited(states.begin(), states.end());
  while (!unvisited.empty() && states.size() < kMostOrders) {
    const Versions before = std::move(unvisited.back());
    unvisited.pop_back();
    for (const std::size_t index : open) {
      Versions after = before;
      if (before.applied.contains(index) || !after.apply(calls[index])) continue;
      // A call without a response stands for its retries too, so it stays available. Nobody retries a
      // deletion.
      if (calls[index].fate != Fate::unknown || calls[index].kind == SchemaCall::Kind::clear)
        after.applied.insert(index);
      if (states.insert(after).second) unvisited.push_back(std::move(after));
    }
  }
  return unvisited.empty();
}

}  // namespace

std::optional<FlatSchema> parse_flat_schema(const std::string& type, const std::string& definition) {
  if (type == "STRING" || type == "EXTERNAL")
    return definition.empty() ? std::optional(FlatSchema{type}) : std::nullopt;
  const StatusOr<cluster::json::object> record = cluster::parse_object(definition);
  if ((type != "AVRO" && type != "JSON") || !record.ok() ||
      !json_access::member(*record, "fields").is_array() || json_access::text_at(*record, "type") != "record")
    return std::nullopt;
  FlatSchema schema{type, json_access::text_at(*record, "name")};
  if (!take_annotations(*record, {"type", "name", "namespace", "fields"}, schema)) return std::nullopt;
  if (record->contains("namespace")) {
    if (!is_avro_name(schema.name)) return std::nullopt;
    schema.name = json_access::text_at(*record, "namespace") + "." + schema.name;
  }
  const std::vector<std::string> words = absl::StrSplit(schema.name, '.');
  if (!std::ranges::all_of(words, is_avro_name) || is_avro_primitive(words.back())) return std::nullopt;
  for (const cluster::json::value& one : record->at("fields").get_array()) {
    if (!take_field(one, schema)) return std::nullopt;
  }
  return schema;
}

std::optional<const SchemaCall*> find_unexplained(const std::vector<SchemaCall>& calls,
                                                  const std::string& level) {
  std::multimap<clients::History::Moment, std::size_t> events;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    events.emplace(calls[i].begun, i);
    if (calls[i].fate != Fate::unknown) events.emplace(calls[i].ended, i);
  }
  std::set<Versions> states = {{.applied = {}, .level = level}};
  std::set<std::size_t> open;
  for (const auto& [moment, index] : events) {
    if (open.insert(index).second) continue;
    if (!add_orders(states, open, calls)) return std::nullopt;
    open.erase(index);
    for (Versions state : std::exchange(states, {})) {
      if (state.applied.erase(index) > 0) states.insert(std::move(state));
    }
    if (states.empty()) return &calls[index];
  }
  return nullptr;
}

}  // namespace wt::harness::scenario
