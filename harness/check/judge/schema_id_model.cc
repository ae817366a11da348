// What holds for a schema of any type: an id or a version means one schema, a schema keeps its number, and
// nothing is forgotten until it is deleted.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "harness/check/judge/models.h"
#include "harness/check/judge/registry_requests.h"
#include "harness/core/journal/json_access.h"

namespace wt::harness::scenario {
namespace {

using clients::History;

// No way of writing a schema changes the names of its outermost fields. The result is empty if they are
// unknown.
std::set<std::string> field_names(const std::string& definition) {
  std::set<std::string> names;
  if (const auto schema = cluster::parse_object(definition); schema.ok()) {
    const cluster::json::value& properties = json_access::member(*schema, "properties");
    if (json_access::text_at(*schema, "type") == "record") {
      for (const auto& field : json_access::items(json_access::member(*schema, "fields")))
        names.insert(json_access::text_at(field, "name"));
    } else if (properties.is_object()) {
      for (const auto& field : properties.get_object()) names.emplace(cluster::view(field.key()));
    }
    return names;
  }
  // A Protobuf field reads "name = 1", but so may a comment, an option or the entry of a map.
  if (definition.find_first_of("/[(<") != std::string::npos ||
      definition.find("option ") != std::string::npos)
    return names;
  const std::vector<std::string> words = absl::StrSplit(absl::StrReplaceAll(definition, {{"=", " = "}}),
                                                        absl::ByAnyChar(" \t\r\n;{}"), absl::SkipEmpty());
  for (std::size_t i = 2; i < words.size(); ++i) {
    if (words[i - 1] == "=" && absl::ascii_isdigit(words[i].front())) names.insert(words[i - 2]);
  }
  return names;
}

// Two schemas are certainly the same, certainly different, or neither.
struct SchemaIdentity {
  SchemaIdentity(std::string schema_type, std::string text)
      : type(std::move(schema_type)),
        definition(std::move(text)),
        flat(parse_flat_schema(type, definition)),
        fields(field_names(definition)) {}

  bool is_same(const SchemaIdentity& other) const {
    return type == other.type && (definition == other.definition || (flat && flat == other.flat));
  }
  bool is_different(const SchemaIdentity& other) const {
    if (flat && other.flat) return flat->fields != other.flat->fields;
    return !fields.empty() && !other.fields.empty() && fields != other.fields;
  }

  std::string type;
  std::string definition;
  std::optional<FlatSchema> flat;
  std::set<std::string> fields;
};

class RegistryIds {
 public:
  explicit RegistryIds(const clients::Audit& audit) {
    requests_.reserve(audit.registry_calls.size());
    for (const clients::Audit::RegistryCall& call : audit.registry_calls) {
      const RegistryRequest& request = requests_.emplace_back(call);
      if (request.kind == SchemaCall::Kind::add && !request.has_plain_schema() && request.may_change())
        annotated_from_.try_emplace(call.subject, call.begun);
      if (request.may_change_rules()) usual_until_ = std::min(usual_until_, call.begun);
      if (request.may_change_rules() || (call.method == "DELETE" && request.may_change()))
        removals_.push_back(&request);
    }
    for (const auto& [subject, at] : audit.registry_loads) usual_until_ = std::min(usual_until_, at);
  }

  void check(clients::Findings& findings) {
    for (const RegistryRequest& request : requests_) {
      const std::optional<Sighting> now = sighting_in(request);
      bool is_new = now.has_value();
      for (const Sighting& known : known_) {
        const std::string problem = now ? contradiction(known, *now) : forgotten(known, request);
        if (!problem.empty())
          findings.add(clients::AnomalyKind::schema, {{"the registry", 0}, request.call.ended},
                       absl::StrCat(request.call.method, " ", request.call.path, " ", problem, "."));
        is_new = is_new && !(known.request->call.path == request.call.path && known.id == now->id &&
                             keeps_version(known, request));
      }
      if (is_new) known_.push_back(*now);
    }
  }

 private:
  // A response has tied an id to a schema.
  struct Sighting {
    const RegistryRequest* request;
    std::int64_t id;
    SchemaIdentity schema;
  };

  // Under other rules, a subject may be an alias for one in another context. An id is looked up in all of
  // them.
  std::optional<Sighting> sighting_in(const RegistryRequest& request) {
    has_contexts_ = has_contexts_ || request.call.subject.find(':') != std::string::npos ||
                    request.body.contains("alias");
    if (request.call.status != 200 || (!request.kind && !request.wanted_id)) return std::nullopt;
    const std::int64_t id = request.wanted_id.value_or(json_access::number_at(request.response, "id"));
    if (id <= 0 || (has_contexts_ && (request.wanted_id || request.call.ended > usual_until_)))
      return std::nullopt;
    return Sighting{&request, id, {request.schema_type(), json_access::text_at(request.carrier(), "schema")}};
  }

  // A request that has failed in the store may take effect at any later time.
  template <class Concerns>
  bool may_be_removed(const Sighting& known, const RegistryRequest& later, const Concerns& concerns) const {
    return std::ranges::any_of(removals_, [&](const RegistryRequest* one) {
      return one->call.begun < std::max(later.call.ended, known.request->call.ended) &&
             (one->call.status != 200 || one->call.ended > known.request->call.begun) &&
             (one->may_change_rules() || concerns(*one));
    });
  }
  // Only a permanent deletion frees an id.
  bool keeps_id(const Sighting& known, const RegistryRequest& later) const {
    return !may_be_removed(known, later, [](const RegistryRequest& one) { return one.has_options; });
  }
  bool keeps_version(const Sighting& known, const RegistryRequest& later) const {
    return known.request->call.subject == later.call.subject &&
           !may_be_removed(known, later, [&](const RegistryRequest& one) {
             return one.call.subject == later.call.subject || later.call.ended > usual_until_;
           });
  }
  static bool follows(const RegistryRequest& later, const Sighting& known) {
    return known.request->call.ended < later.call.begun && !later.has_options &&
           (!known.request->has_options || known.request->kind == SchemaCall::Kind::add);
  }

  std::string contradiction(const Sighting& known, const Sighting& now) const {
    const RegistryRequest& first = *known.request;
    const RegistryRequest& second = *now.request;
    if (!keeps_id(known, second)) return "";
    const std::string has_got = absl::StrCat("has got the id ", now.id, ", but ");
    if (known.id == now.id)
      return known.schema.is_different(now.schema)
                 ? absl::StrCat(has_got, "another schema has the id ", known.id)
                 : "";
    const History::Moment ended = std::max(first.call.ended, second.call.ended);
    const bool is_usual = ended < usual_until_;
    // A version passes its metadata on to the next one, and a request without references matches one with
    // them.
    if (is_usual && has_only_plain_schemas(first.call.subject, ended) &&
        has_only_plain_schemas(second.call.subject, ended) && first.has_plain_schema() &&
        second.has_plain_schema() && known.schema.is_same(now.schema))
      return absl::StrCat(has_got, "the same schema has the id ", known.id);
    if (first.version <= 0 || second.version <= 0 || !keeps_version(known, second)) return "";
    if (first.version == second.version && is_usual)
      return absl::StrCat(has_got, "version ", first.version, " has the id ", known.id);
    return second.wants_latest && second.version < first.version && follows(second, known)
               ? absl::StrCat("has got version ", second.version, " after version ", first.version)
               : "";
  }
  bool has_only_plain_schemas(const std::string& subject, History::Moment at) const {
    const auto since = annotated_from_.find(subject);
    return since == annotated_from_.end() || since->second > at;
  }

  std::string forgotten(const Sighting& known, const RegistryRequest& request) const {
    if (request.call.status != 404 || !follows(request, known) || !keeps_id(known, request)) return "";
    const bool wants_its_version =
        request.kind == SchemaCall::Kind::fetch &&
        (request.wants_latest || (request.version > 0 && request.version == known.request->version));
    const bool wants_its_schema =
        request.kind == SchemaCall::Kind::find && request.call.body == known.request->call.body &&
        has_only_plain_schemas(request.call.subject, request.call.ended) && request.call.ended < usual_until_;
    const bool wants_it = request.wanted_id == known.id ||
                          ((wants_its_version || wants_its_schema) && keeps_version(known, request));
    return wants_it ? absl::StrCat("shows that the registry has forgotten the schema with the id ", known.id)
                    : "";
  }

  std::vector<RegistryRequest> requests_;
  std::vector<const RegistryRequest*> removals_;
  std::vector<Sighting> known_;
  std::map<std::string, History::Moment> annotated_from_;
  History::Moment usual_until_ =
      clients::kEndOfRun;  // A config, a mode or a load may change what an id depends on.
  bool has_contexts_ = false;
};

void check_pulsar_versions(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  std::vector<std::pair<const History::SchemaUse*, SchemaIdentity>> known;
  for (const History::SchemaUse& use : history.schema_uses) {
    if (use.fate != clients::Fate::done || use.version < 0) continue;
    const auto replaced = audit.schemas_replaced_from.find(use.topic);
    const SchemaIdentity schema(use.type, use.definition);
    bool is_new = true;
    for (const auto& [earlier, its_schema] : known) {
      const History::Moment ended = std::max(use.ended, earlier->ended);
      if (earlier->topic != use.topic) continue;
      const bool is_replaced = replaced != audit.schemas_replaced_from.end() && replaced->second < ended;
      const bool may_be_deleted = std::ranges::any_of(audit.schema_deletions, [&](const auto& one) {
        return one.subject == use.topic && one.begun < ended && one.status / 100 != 4;
      });
      const bool are_writes = use.kind == History::SchemaUse::Kind::write && earlier->kind == use.kind;
      const bool has_same_version = earlier->version == use.version;
      is_new = is_new && !has_same_version;
      if (has_same_version ? its_schema.is_different(schema)
                           : are_writes && !may_be_deleted && its_schema.is_same(schema))
        findings.add(
            clients::AnomalyKind::schema, {{use.topic, clients::kEveryPartition}, ended},
            absl::StrCat("The schema ", use.definition, " is version ", use.version, " of ", use.topic,
                         ", but ", has_same_version ? "another" : "the same", " schema is version ",
                         earlier->version, "."),
            clients::Doubt().or_if(is_replaced, {"the schemas were uploaded, loaded or deleted for good",
                                                 clients::Gap::unknown_schemas}));
    }
    if (is_new) known.emplace_back(&use, schema);
  }
}

}  // namespace

void check_schema_ids(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  RegistryIds(audit).check(findings);
  check_pulsar_versions(history, audit, findings);
}

}  // namespace wt::harness::scenario
