#include "sim/registry/identity.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/registry/names.h"

namespace wt::registry {
namespace {

std::string digest_of(std::string identity_text) {
  Definition plain;
  plain.text = std::move(identity_text);
  return guid_of(plain);
}

const std::string& identity_of(const Subjects& subjects, const std::string& subject,
                               const StoredSchema& stored) {
  if (!stored.identity.empty()) return stored.identity;
  StatusOr<SchemaPtr> parsed;
  // The stored text of the other formats is their identity text, which saves parsing it.
  if (stored.definition.type == SchemaType::avro)
    parsed = parsed_schema(subjects, context_of(subject), stored);
  stored.identity = digest_of(parsed.ok() ? (*parsed)->identity_text() : stored.definition.text);
  return stored.identity;
}

Metadata without_version(Metadata metadata) {
  metadata.properties.erase(kVersionProperty);
  return metadata;
}

bool is_same_metadata(const Metadata& wanted, const Metadata& stored, std::int32_t number) {
  const auto named = wanted.properties.find(kVersionProperty);
  if (named == wanted.properties.end()) return wanted == without_version(stored);
  return wanted == stored || (named->second == std::to_string(number) && without_version(wanted) == stored);
}

std::string index_key(const std::string& identity, const std::vector<Reference>& references,
                      const Metadata& metadata) {
  return guid_of({SchemaType::avro, identity, references, without_version(metadata)});
}

void index_new_versions(const Subjects& subjects, const std::string& subject) {
  VersionIndex& index = subjects.index(subject);
  for (const std::int32_t number : index.take_new_versions()) {
    const StoredSchema& stored = subjects.schema_of(subject, *subjects.version(subject, number));
    const Definition& definition = stored.definition;
    const std::string& identity = identity_of(subjects, subject, stored);
    index.add_key(number, index_key(identity, definition.references, definition.metadata));
    if (!definition.references.empty()) index.add_key(number, index_key(identity, {}, definition.metadata));
  }
}

}  // namespace

std::int32_t find_version(const Subjects& subjects, const std::string& subject, const Candidate& candidate,
                          const VersionFilter& filter) {
  if (subjects.versions(subject) == nullptr) return 0;
  const auto latest_under = [&](const std::string& key, const auto& matches) {
    const std::vector<std::int32_t> numbers =
        filter.version > 0 ? std::vector<std::int32_t>{filter.version} : subjects.index(subject).find(key);
    const auto found = std::find_if(numbers.rbegin(), numbers.rend(), [&](std::int32_t number) {
      const Version* version = subjects.version(subject, number);
      return version != nullptr && (filter.include_deleted || !version->deleted) &&
             (filter.id <= 0 || filter.id == version->id) &&
             matches(subjects.schema_of(subject, *version), number);
    });
    return found == numbers.rend() ? 0 : *found;
  };
  const Definition& wanted = candidate.definition;
  const auto is_equal = [&wanted](const StoredSchema& stored, std::int32_t /*number*/) {
    return stored.definition == wanted;
  };
  if (const std::int32_t equal = latest_under(guid_of(wanted), is_equal); equal != 0) return equal;

  index_new_versions(subjects, subject);
  const std::string identity = digest_of(candidate.parsed->identity_text());
  const auto is_equivalent = [&](const StoredSchema& stored, std::int32_t number) {
    const Definition& old = stored.definition;
    return old.type == wanted.type && identity_of(subjects, subject, stored) == identity &&
           (wanted.references.empty() || wanted.references == old.references) &&
           is_same_metadata(wanted.metadata, old.metadata, number);
  };
  return latest_under(index_key(identity, wanted.references, wanted.metadata), is_equivalent);
}

}  // namespace wt::registry
