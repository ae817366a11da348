#include "sim/registry/parsing.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/registry/errors.h"
#include "sim/registry/formats.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"

namespace wt::registry {
namespace {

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
Status pin_references(const Subjects& subjects, std::string_view context, Candidate& candidate) {
  Definition& definition = candidate.definition;
  if (definition.references.size() > kMaxReferences)
    return invalid(definition.type, "It has more than " + std::to_string(kMaxReferences) + " references.");
  for (Reference& reference : definition.references) {
    const std::string subject = qualify(reference.subject, context);
    const std::string named = "The reference '" + reference.name + "' names version " +
                              std::to_string(reference.version) + " of subject '" + subject + "', which ";
    if (reference.version == -1) reference.version = subjects.latest(subject);
    const Version* version = subjects.version(subject, reference.version);
    if (version == nullptr) return invalid(definition.type, named + "does not exist.");
    if (version->deleted) candidate.error_as_new.Update(invalid(definition.type, named + "is deleted."));
    const SchemaType type = subjects.schema_of(subject, *version).definition.type;
    if (type != definition.type)
      return invalid(definition.type, named + "has the type " + std::string(type_name(type)) + ".");
  }
  return ok_status();
}

// The stored schemas that a request needs, each after those that it refers to. They are collected before any
// is parsed, so that the limits apply first.
class Dependencies {
 public:
  using Positions = std::vector<std::size_t>;

  explicit Dependencies(const Subjects& subjects) : subjects_(subjects) {}

  // The recursion of these two ends because a reference names a version that was there first and cannot be
  // erased. It is at most kMaxReferenceDepth deep.
  StatusOr<std::size_t> add(std::string_view context, const StoredSchema& stored) {
    if (const auto known = positions_.find(stored.serial); known != positions_.end()) return known->second;
    StatusOr<Positions> references = add_references(context, stored.definition);
    if (!references.ok()) return references.status();
    const std::size_t its_depth = depth(*references);
    members_.push_back({&stored, std::move(*references), its_depth});
    text_bytes_ += stored.definition.text.size();
    return positions_[stored.serial] = members_.size() - 1;
  }

  StatusOr<Positions> add_references(std::string_view context, const Definition& definition) {
    Positions references;
    for (const Reference& reference : definition.references) {
      const std::string subject = qualify(reference.subject, context);
      const Version* version = subjects_.version(subject, reference.version);
      if (version == nullptr) return failure(Error::store_failed, "The store has lost a referenced schema.");
      const StatusOr<std::size_t> position = add(context_of(subject), subjects_.schema_of(subject, *version));
      if (!position.ok()) return position.status();
      references.push_back(*position);
    }
    return references;
  }

  // Returns the length of the longest chain that begins with one of these references.
  std::size_t depth(const Positions& references) const {
    std::size_t longest = 0;
    for (const std::size_t position : references) longest = std::max(longest, members_[position].depth + 1);
    return longest;
  }
  std::size_t text_bytes() const { return text_bytes_; }

  // Parses the schemas that the cache lacks. The two functions below need this first.
  Status parse() {
    for (const Member& member : members_) {
      const Definition& definition = member.stored->definition;
      StatusOr<SchemaPtr> schema = subjects_.cache().find(member.stored->serial);
      if (*schema == nullptr)
        schema = parse_schema(definition.type, definition.text, resolved(definition, member.references));
      if (!schema.ok()) {
        return failure(Error::store_failed,
                       "A stored schema is invalid: " + std::string(message_of(schema.status())));
      }
      parsed_.push_back({member.stored->serial, std::move(*schema)});
    }
    subjects_.cache().keep(parsed_);
    return ok_status();
  }

  const SchemaPtr& schema_at(std::size_t position) const { return parsed_[position].schema; }

  std::vector<ResolvedReference> resolved(const Definition& definition, const Positions& references) const {
    std::vector<ResolvedReference> result;
    result.reserve(references.size());
    for (std::size_t i = 0; i < references.size(); ++i)
      result.push_back({definition.references[i].name, schema_at(references[i])});
    return result;
  }

 private:
  struct Member {
    const StoredSchema* stored;
    Positions references;
    std::size_t depth;
  };

  const Subjects& subjects_;
  std::vector<Member> members_;
  std::map<std::int64_t, std::size_t> positions_;  // The keys are serials.
  std::vector<SchemaCache::Item> parsed_;
  std::size_t text_bytes_ = 0;
};

StatusOr<std::vector<ResolvedReference>> resolve(const Subjects& subjects, std::string_view context,
                                                 const Definition& definition) {
  Dependencies dependencies(subjects);
  const StatusOr<Dependencies::Positions> references = dependencies.add_references(context, definition);
  if (!references.ok()) return references.status();
  if (dependencies.depth(*references) > kMaxReferenceDepth) {
    return invalid(definition.type,
                   "Its references are nested more than " + std::to_string(kMaxReferenceDepth) + " deep.");
  }
  if (dependencies.text_bytes() > kMaxReferencedText_bytes) {
    return invalid(definition.type, "The schemas that it refers to have more than " +
                                        std::to_string(kMaxReferencedText_bytes) + " bytes in all.");
  }
  if (Status parsed = dependencies.parse(); !parsed.ok()) return parsed;
  return dependencies.resolved(definition, *references);
}

Status parse_into(Candidate& candidate, std::span<const ResolvedReference> references) {
  const SchemaType type = candidate.definition.type;
  StatusOr<SchemaPtr> parsed = parse_schema(type, candidate.definition.text, references);
  if (!parsed.ok()) return invalid(type, message_of(parsed.status()));
  candidate.parsed = std::move(*parsed);
  if (const Status as_new = candidate.parsed->check_as_new(); !as_new.ok())
    candidate.error_as_new.Update(invalid(type, message_of(as_new)));
  return ok_status();
}

}  // namespace

StatusOr<Candidate> make_candidate(const Subjects& subjects, std::string_view context, Definition submitted,
                                   bool normalize) {
  if (submitted.text.empty()) return invalid(submitted.type, "The field 'schema' is missing or empty.");
  if (submitted.text.size() > kMaxSchema_bytes)
    return too_large("The schema", submitted.text.size(), kMaxSchema_bytes);
  Candidate candidate;
  candidate.definition = std::move(submitted);
  if (Status pinned = pin_references(subjects, context, candidate); !pinned.ok()) return pinned;
  const StatusOr<std::vector<ResolvedReference>> references =
      resolve(subjects, context, candidate.definition);
  if (!references.ok()) return references.status();
  if (Status parsed = parse_into(candidate, *references); !parsed.ok()) return parsed;

  std::string text = normalize ? candidate.parsed->normalized_text() : candidate.parsed->text();
  if (text.size() > kMaxSchema_bytes)
    return too_large("The stored form of the schema", text.size(), kMaxSchema_bytes);
  if (text == candidate.definition.text) return candidate;
  // After a restart, only the stored text is left. It must be readable, and give the same verdicts as now.
  candidate.definition.text = std::move(text);
  if (Status parsed = parse_into(candidate, *references); !parsed.ok()) return parsed;
  return candidate;
}

Status check_as_new(const Candidate& candidate, const Config& config) {
  return config.validate_new_schemas.value_or(true) ? candidate.error_as_new : ok_status();
}

StatusOr<SchemaPtr> parsed_schema(const Subjects& subjects, std::string_view context,
                                  const StoredSchema& stored) {
  Dependencies dependencies(subjects);
  const StatusOr<std::size_t> position = dependencies.add(context, stored);
  if (!position.ok()) return position.status();
  if (Status parsed = dependencies.parse(); !parsed.ok()) return parsed;
  return dependencies.schema_at(*position);
}

}  // namespace wt::registry
