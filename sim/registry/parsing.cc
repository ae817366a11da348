#include "sim/registry/parsing.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/registry/errors.h"
#include "sim/registry/formats.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"

namespace wt::registry {
namespace {

struct Resolved {
  std::vector<ResolvedReference> references;
  std::size_t depth = 0;  // The length of the longest chain of references.
};

Status invalid(SchemaType type, std::string_view reason) {
  return failure(Error::invalid_schema,
                 "Invalid schema of type " + std::string(type_name(type)) + ": " + std::string(reason));
}

Status too_large(std::string_view what, std::size_t size_bytes, std::size_t limit_bytes) {
  return failure(Error::schema_too_large, std::string(what) + " has " + std::to_string(size_bytes) +
                                              " bytes, and the limit is " + std::to_string(limit_bytes) +
                                              ".");
}

// Replaces the version -1, and checks that every reference names a schema of the right type.
Status pin_references(const Subjects& subjects, std::string_view context, Definition& definition,
                      bool allow_deleted) {
  if (definition.references.size() > kMaxReferences)
    return invalid(definition.type, "It has more than " + std::to_string(kMaxReferences) + " references.");
  for (Reference& reference : definition.references) {
    const std::string subject = qualify(reference.subject, context);
    const std::string named = "The reference '" + reference.name + "' names version " +
                              std::to_string(reference.version) + " of subject '" + subject + "', which ";
    if (reference.version == -1) reference.version = subjects.latest(subject);
    const Version* version = subjects.version(subject, reference.version);
    if (version == nullptr) return invalid(definition.type, named + "does not exist.");
    if (version->deleted && !allow_deleted) return invalid(definition.type, named + "is deleted.");
    const SchemaType type = subjects.schema_of(subject, *version).definition.type;
    if (type != definition.type)
      return invalid(definition.type, named + "has the type " + std::string(type_name(type)) + ".");
  }
  return ok_status();
}

// The recursion ends because a reference names a version that was there first and cannot be erased. It is at
// most kMaxReferenceDepth deep.
StatusOr<Resolved> resolve(const Subjects& subjects, std::string_view context, const Definition& definition) {
  Resolved resolved;
  for (const Reference& reference : definition.references) {
    const std::string subject = qualify(reference.subject, context);
    const Version* version = subjects.version(subject, reference.version);
    if (version == nullptr) return failure(Error::store_failed, "The store has lost a referenced schema.");
    const StoredSchema& stored = subjects.schema_of(subject, *version);
    StatusOr<SchemaPtr> schema = parsed_schema(subjects, context_of(subject), stored);
    if (!schema.ok()) return schema.status();
    resolved.references.push_back({reference.name, std::move(*schema)});
    resolved.depth = std::max(resolved.depth, stored.reference_depth + 1);
  }
  return resolved;
}

}  // namespace

StatusOr<Candidate> make_candidate(const Subjects& subjects, std::string_view context, Definition submitted,
                                   const CandidateOptions& options) {
  const SchemaType type = submitted.type;
  if (submitted.text.empty()) return invalid(type, "The field 'schema' is missing or empty.");
  if (submitted.text.size() > kMaxSchema_bytes)
    return too_large("The schema", submitted.text.size(), kMaxSchema_bytes);
  if (Status pinned = pin_references(subjects, context, submitted, options.allow_deleted_references);
      !pinned.ok())
    return pinned;
  const StatusOr<Resolved> resolved = resolve(subjects, context, submitted);
  if (!resolved.ok()) return resolved.status();
  if (resolved->depth > kMaxReferenceDepth)
    return invalid(type,
                   "Its references are nested more than " + std::to_string(kMaxReferenceDepth) + " deep.");

  StatusOr<SchemaPtr> parsed = parse_schema(type, submitted.text, resolved->references);
  if (!parsed.ok()) return invalid(type, message_of(parsed.status()));
  std::string text = options.normalize ? (*parsed)->normalized_text() : (*parsed)->text();
  if (text.size() > kMaxSchema_bytes)
    return too_large("The stored form of the schema", text.size(), kMaxSchema_bytes);
  // After a restart, only the stored text is left. It must be readable, and give the same verdicts as now.
  if (text != submitted.text) parsed = parse_schema(type, text, resolved->references);
  if (!parsed.ok()) return invalid(type, message_of(parsed.status()));
  submitted.text = std::move(text);
  return Candidate{std::move(submitted), std::move(*parsed)};
}

StatusOr<SchemaPtr> parsed_schema(const Subjects& subjects, std::string_view context,
                                  const StoredSchema& stored) {
  if (stored.parsed != nullptr) return stored.parsed;
  const StatusOr<Resolved> resolved = resolve(subjects, context, stored.definition);
  if (!resolved.ok()) return resolved.status();
  StatusOr<SchemaPtr> parsed =
      parse_schema(stored.definition.type, stored.definition.text, resolved->references);
  if (!parsed.ok())
    return failure(Error::store_failed,
                   "A stored schema is invalid: " + std::string(message_of(parsed.status())));
  stored.parsed = *parsed;
  stored.reference_depth = resolved->depth;
  return parsed;
}

std::string equivalence_key(const Schema& schema, const Definition& definition) {
  if (definition.type != SchemaType::avro) return {};
  Definition plain;
  plain.text = schema.normalized_text();
  if (!definition.references.empty()) {
    // If the spelled-out schema exceeds a limit, no request can contain it, and the text above will do.
    const StatusOr<SchemaPtr> whole =
        parse_schema(SchemaType::avro, schema.formatted_text("resolved").value_or(""), {});
    if (whole.ok()) plain.text = (*whole)->normalized_text();
  }
  return guid_of(plain);
}

}  // namespace wt::registry
