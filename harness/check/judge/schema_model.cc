// Reads the requests to both schema registries as calls of schema_versions.h. It follows each subject and
// topic until a change that it does not know, and schema_id_model.cc judges the rest.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/registry_requests.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {
namespace {

using clients::Fate;
using clients::History;

// The calls about one subject or Pulsar topic.
class SchemaOwner {
 public:
  void stop_at(History::Moment at, const std::string& reason) {
    if (at >= known_until_) return;
    known_until_ = at;
    reason_ = reason;
  }
  void stop_at(const std::map<std::string, History::Moment>& moments, const std::string& name,
               const char* reason) {
    if (const auto found = moments.find(name); found != moments.end()) stop_at(found->second, reason);
  }

  void add(SchemaCall call, bool compares_names) {
    for (const SchemaCall& other : calls_) {
      const FlatSchema& known = other.schema;
      if (known.name.empty() || call.schema.name.empty()) continue;
      if ((compares_names && known.name != call.schema.name) ||
          (known.type == call.schema.type && known.fields == call.schema.fields && known != call.schema))
        stop_at(call.begun, "two of its records differ in their names or annotations");
    }
    calls_.push_back(std::move(call));
  }
  bool has_open(const SchemaCall& call) const {
    return std::ranges::any_of(calls_, [&call](const SchemaCall& other) {
      return other.fate == Fate::unknown && other.kind == call.kind && other.schema == call.schema;
    });
  }
  void skip(History::Moment begun, bool may_change) {
    has_skipped_ = has_skipped_ || may_change;
    if (may_change) stop_at(begun, "the model knows only plain requests for flat Avro records");
  }

  void check(const std::string& name, const std::string& level, const History::Place& place,
             clients::Findings& findings) {
    for (SchemaCall& call : calls_) {
      if (call.ended < known_until_) continue;
      has_skipped_ = true;
      call.fate = Fate::unknown;
      if (call.kind != SchemaCall::Kind::remove) call.version = -1;
    }
    const std::optional<const SchemaCall*> call = find_unexplained(calls_, level);
    if (!call || has_skipped_)
      findings.leave_out(clients::Gap::unknown_schemas,
                         "Only the ids and versions of the schemas of '" + name + "' are judged, because " +
                             (call ? reason_ : "too many requests overlap") + ".");
    if (call && *call != nullptr)
      findings.add(clients::AnomalyKind::schema, {place, (*call)->ended},
                   "No order of the requests for '" + name + "' explains that " + (*call)->text + ".");
  }

 private:
  std::vector<SchemaCall> calls_;
  History::Moment known_until_ = clients::kEndOfRun;
  std::string reason_;
  bool has_skipped_ = false;
};

std::string use_text(const History::SchemaUse& use) {
  const std::string schema = absl::StrCat("the ", use.type, " schema ", use.definition);
  if (use.version >= 0) return absl::StrCat(schema, " is version ", use.version);
  return absl::StrCat(use.kind == History::SchemaUse::Kind::read ? "a consumer with " : "a producer with ",
                      schema, use.fate == Fate::done ? " was accepted" : " was refused");
}

void add_schema_use(const History::SchemaUse& use, bool has_deletions, SchemaOwner& topic) {
  using Use = History::SchemaUse::Kind;
  const std::optional<FlatSchema> schema = parse_flat_schema(use.type, use.definition);
  if (!schema) return topic.skip(use.begun, use.fate != Fate::refused);
  SchemaCall call{.schema = *schema, .begun = use.begun, .ended = use.ended};
  if (use.kind != Use::write)
    call.kind = use.kind == Use::read ? SchemaCall::Kind::subscribe : SchemaCall::Kind::fetch;
  // A broker that has missed the result of its write tries again if a deletion has come between.
  const bool may_recur = use.kind == Use::write && has_deletions;
  if ((use.fate == Fate::unknown || use.kind == Use::read || may_recur) && !topic.has_open(call))
    topic.add(call, false);
  call.fate = use.fate;
  call.version = use.version;
  call.text = use_text(use);
  if (use.fate != Fate::unknown) topic.add(std::move(call), false);
}

void check_pulsar_schemas(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  std::map<std::string, SchemaOwner> topics;
  for (const History::SchemaUse& use : history.schema_uses) {
    const bool has_deletions = std::ranges::any_of(audit.schema_deletions, [&use](const auto& one) {
      return one.subject == use.topic && one.status / 100 != 4;
    });
    if (use.type != "AUTO_CONSUME") add_schema_use(use, has_deletions, topics[use.topic]);
  }
  for (const clients::Audit::RegistryCall& one : audit.schema_deletions) {
    if (!topics.contains(one.subject)) continue;
    topics[one.subject].add(
        {.kind = SchemaCall::Kind::clear,
         .version = json_access::number_at(
             cluster::parse_object(one.response).value_or(cluster::json::object()), "version", -1),
         .fate = one.status == 200 ? Fate::done : Fate::unknown,
         .begun = one.begun,
         .ended = one.ended,
         .text = "a deletion has got " + one.response},
        false);
  }
  for (auto& [name, topic] : topics) {
    topic.stop_at(audit.schemas_unknown_from, name,
                  "a setting, a policy or a real client has changed them or their rules");
    topic.stop_at(audit.schemas_replaced_from, name, "they were uploaded, loaded or deleted for good");
    topic.check(name, audit.schema_strategy, {name, clients::kEveryPartition}, findings);
  }
}

void add_registry_request(const RegistryRequest& request, SchemaOwner& subject) {
  const clients::Audit::RegistryCall& one = request.call;
  if (!request.kind || request.has_options) return subject.skip(one.begun, request.may_change());
  SchemaCall call{.kind = *request.kind,
                  .version = request.version - 1,
                  .wants_latest = request.wants_latest,
                  .level = json_access::text_at(request.body, "compatibility"),
                  .begun = one.begun,
                  .ended = one.ended,
                  .text = absl::StrCat(one.method, " ", one.path, " ", one.body, " has got ", one.status, " ",
                                       one.response)};
  if (one.status == 200) call.fate = Fate::done;
  if (one.status == (call.kind == SchemaCall::Kind::add ? 409 : 404) && call.kind != SchemaCall::Kind::test)
    call.fate = Fate::refused;
  if (json_access::member(request.response, "is_compatible") == false) call.fate = Fate::refused;
  if (one.method == "POST" || request.response.contains("schema")) {
    const std::optional<FlatSchema> schema =
        parse_flat_schema("AVRO", json_access::text_at(request.carrier(), "schema"));
    if (!schema || request.schema_type() != "AVRO" || !request.has_plain_schema())
      return subject.skip(one.begun, request.may_change());
    call.schema = *schema;
  }
  if (request.may_change() || call.fate != Fate::unknown) subject.add(std::move(call), true);
}

void check_subjects(const clients::Audit& audit, clients::Findings& findings) {
  std::map<std::string, SchemaOwner> subjects;
  const clients::Audit::RegistryCall* global_change = nullptr;
  for (const clients::Audit::RegistryCall& one : audit.registry_calls) {
    const RegistryRequest request(one);
    const bool is_global = one.subject.empty() || one.subject.ends_with(':');
    if (global_change == nullptr && (request.may_change_rules() || (is_global && request.may_change())))
      global_change = &one;
    if (!is_global) add_registry_request(request, subjects[one.subject]);
  }
  for (auto& [name, subject] : subjects) {
    if (global_change != nullptr)
      subject.stop_at(global_change->begun,
                      "the model does not know " + global_change->method + " " + global_change->path);
    subject.stop_at(audit.registry_loads, name, "some were loaded");
    subject.stop_at(audit.registry_loads, "", "a setting was loaded");
    // No topic has this name, so no excuse of a Pulsar client concerns the registry.
    subject.check(name, "BACKWARD", {"the registry", clients::kEveryPartition}, findings);
  }
}

}  // namespace

void check_schemas(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  check_subjects(audit, findings);
  check_pulsar_schemas(history, audit, findings);
}

}  // namespace wt::harness::scenario
