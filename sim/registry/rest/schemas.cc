// The routes under /schemas.
#include <set>
#include <utility>

#include "sim/registry/errors.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"
#include "sim/registry/rest/bodies.h"

namespace wt::registry::handlers {
namespace {

struct Found {
  const StoredSchema* schema = nullptr;
  SubjectVersion use;  // The version that the response describes.
};

// Prefers a version of `subject`, then one that is not soft-deleted, and then the oldest.
Found with_best_use(const Subjects& subjects, const StoredSchema& schema, std::string_view subject) {
  Found found;
  found.schema = &schema;
  int best = -1;
  for (const auto& [sequence, use] : schema.uses) {
    const int rank =
        (use.subject == subject ? 2 : 0) + (subjects.version(use.subject, use.version)->deleted ? 0 : 1);
    if (rank <= best) continue;
    best = rank;
    found.use = use;
  }
  return found;
}

// Ids count per context. The parameter `subject` selects the context by naming it, or else by the context in
// which a subject of that name has the id.
StatusOr<Found> named_schema(const Exchange& exchange) {
  const std::optional<std::int32_t> id = to_int32(exchange.call.argument);
  if (!id)
    return failure(Error::no_route,
                   "A schema id is a 32-bit integer, and '" + exchange.call.argument + "' is not.");
  const Subjects& subjects = exchange.subjects;
  const std::string& subject = exchange.call.subject;
  if (!subject.empty() && context_of(subject).empty()) {
    for (const auto& [context, state] : subjects.contexts()) {
      const StoredSchema* schema = subjects.schema(*id, context);
      if (schema == nullptr) continue;
      Found found = with_best_use(subjects, *schema, context + subject);
      if (found.use.subject == context + subject) return found;
    }
  }
  const StoredSchema* schema = subjects.schema(*id, context_of(subject));
  if (schema == nullptr) return schema_not_found(exchange.call.argument);
  return with_best_use(subjects, *schema, subject);
}

StatusOr<JsonValue> version_json_without(const Exchange& exchange, const SubjectVersion& use,
                                         const std::set<std::string>& left_out) {
  const StatusOr<JsonValue> whole = version_json(exchange, use.subject, use.version);
  if (!whole.ok()) return whole.status();
  JsonValue object = JsonValue::object();
  for (const JsonMember& member : whole->members()) {
    if (!left_out.contains(member.key)) object.set(member.key, member.value);
  }
  return object;
}

}  // namespace

StatusOr<Outcome> list_schemas(const Exchange& exchange) {
  Page page(exchange);
  std::size_t listed_bytes = 0;
  for (const std::string& subject : subjects_with_prefix(exchange, "")) {
    const std::int32_t latest = exchange.subjects.latest(subject, exchange.flag("deleted"));
    for (const auto& [number, version] : *exchange.subjects.versions(subject)) {
      const bool wanted =
          exchange.lists(version.deleted) && (number == latest || !exchange.flag("latestOnly"));
      if (!wanted || !page.wants_next()) continue;
      StatusOr<JsonValue> item = version_json(exchange, subject, number);
      if (!item.ok()) return item.status();
      listed_bytes += print_json(*item).size();
      if (listed_bytes > kMaxListed_bytes) {
        return failure(Error::not_permitted,
                       "The list would have more than " + std::to_string(kMaxListed_bytes) +
                           " bytes. Ask for a part of it with the parameters 'offset' and 'limit'.");
      }
      page.add(std::move(*item));
    }
  }
  return page.outcome();
}

StatusOr<Outcome> list_types(const Exchange& /*exchange*/) {
  JsonValue types = JsonValue::array();
  for (const SchemaType type : {SchemaType::json, SchemaType::protobuf, SchemaType::avro})
    types.push_back(JsonValue::string(type_name(type)));
  return respond(types);
}

StatusOr<Outcome> get_schema(const Exchange& exchange) {
  const StatusOr<Found> found = named_schema(exchange);
  if (!found.ok()) return found.status();
  StatusOr<JsonValue> body = version_json_without(exchange, found->use, {"id"});
  if (!body.ok()) return body.status();
  if (exchange.flag("fetchMaxId"))
    body->set("maxId", JsonValue::integer(exchange.subjects.max_id(context_of(found->use.subject))));
  return respond(*body);
}

StatusOr<Outcome> get_schema_text(const Exchange& exchange) {
  const StatusOr<Found> found = named_schema(exchange);
  if (!found.ok()) return found.status();
  StatusOr<std::string> text = formatted_text(exchange, context_of(found->use.subject), *found->schema);
  if (!text.ok()) return text.status();
  Outcome outcome;
  outcome.body = std::move(*text);
  return outcome;
}

StatusOr<Outcome> list_subjects_of_schema(const Exchange& exchange) {
  const StatusOr<Found> found = named_schema(exchange);
  if (!found.ok()) return found.status();
  Page page(exchange);
  std::set<std::string> listed;
  for (const auto& [sequence, use] : found->schema->uses) {
    if (exchange.lists(exchange.subjects.version(use.subject, use.version)->deleted) &&
        listed.insert(use.subject).second)
      page.offer(JsonValue::string(use.subject));
  }
  return page.outcome();
}

StatusOr<Outcome> list_versions_of_schema(const Exchange& exchange) {
  const StatusOr<Found> found = named_schema(exchange);
  if (!found.ok()) return found.status();
  Page page(exchange);
  for (const auto& [sequence, use] : found->schema->uses) {
    if (!exchange.lists(exchange.subjects.version(use.subject, use.version)->deleted)) continue;
    page.offer(JsonValue::object()
                   .set("subject", JsonValue::string(use.subject))
                   .set("version", JsonValue::integer(use.version)));
  }
  return page.outcome();
}

StatusOr<Outcome> get_schema_by_guid(const Exchange& exchange) {
  const std::vector<Subjects::SchemaId> ids = exchange.subjects.ids_with_guid(exchange.call.argument);
  if (ids.empty()) return schema_not_found(exchange.call.argument);
  const StoredSchema& schema = *exchange.subjects.schema(ids.front().second, ids.front().first);
  const Found found = with_best_use(exchange.subjects, schema, {});
  const StatusOr<JsonValue> body = version_json_without(exchange, found.use, {"subject", "version", "id"});
  if (!body.ok()) return body.status();
  return respond(*body);
}

StatusOr<Outcome> list_ids_of_guid(const Exchange& exchange) {
  const std::vector<Subjects::SchemaId> ids = exchange.subjects.ids_with_guid(exchange.call.argument);
  if (ids.empty()) return schema_not_found(exchange.call.argument);
  Page page(exchange);
  for (const auto& [context, id] : ids) {
    page.offer(JsonValue::object()
                   .set("context", JsonValue::string(context_label(context)))
                   .set("id", JsonValue::integer(id)));
  }
  return page.outcome();
}

}  // namespace wt::registry::handlers
