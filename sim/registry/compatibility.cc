#include "sim/registry/compatibility.h"

#include <algorithm>
#include <optional>

#include "sim/registry/errors.h"
#include "sim/registry/names.h"

namespace wt::registry {
namespace {

constexpr std::size_t kMaxReasons = 20;  // Of one direction.

bool is_transitive(Level level) {
  return level == Level::backward_transitive || level == Level::forward_transitive ||
         level == Level::full_transitive;
}

Status add_reasons(const Schema& reader, const Schema& writer, const std::string& direction,
                   Reasons& reasons) {
  const StatusOr<std::vector<Incompatibility>> found = reader.check_reads(writer);
  if (!found.ok()) {
    return failure(Error::invalid_schema,
                   "The schemas cannot be compared: " + std::string(message_of(found.status())));
  }
  for (std::size_t i = 0; i < std::min(found->size(), kMaxReasons); ++i) {
    const Incompatibility& one = (*found)[i];
    reasons.push_back(direction + " (" + one.rule + " at '" + one.path + "'): " + one.message);
  }
  if (found->size() > kMaxReasons) reasons.emplace_back("More differences are not listed.");
  return ok_status();
}

StatusOr<Reasons> compare(const Subjects& subjects, const std::string& subject, const Candidate& candidate,
                          std::int32_t number, Level level) {
  Reasons reasons;
  if (level == Level::none) return reasons;
  const StoredSchema& stored = subjects.schema_of(subject, *subjects.version(subject, number));
  const std::string old_name = "version " + std::to_string(number);
  if (stored.definition.type != candidate.definition.type) {
    reasons.push_back("The new schema has the type " + std::string(type_name(candidate.definition.type)) +
                      ", but " + old_name + " has the type " +
                      std::string(type_name(stored.definition.type)) + ".");
    return reasons;
  }
  const StatusOr<SchemaPtr> old = parsed_schema(subjects, context_of(subject), stored);
  if (!old.ok()) return old.status();
  if (level != Level::forward && level != Level::forward_transitive) {
    const std::string direction = "The new schema cannot read data written with " + old_name;
    if (Status added = add_reasons(*candidate.parsed, **old, direction, reasons); !added.ok()) return added;
  }
  if (level != Level::backward && level != Level::backward_transitive) {
    const std::string direction = "Readers of " + old_name + " cannot read data written with the new schema";
    if (Status added = add_reasons(**old, *candidate.parsed, direction, reasons); !added.ok()) return added;
  }
  return reasons;
}

// The group of a schema is the value of the metadata property that the configuration names.
std::optional<std::string> group_of(const Definition& definition, const Config& config) {
  if (!config.compatibility_group) return std::nullopt;
  const auto found = definition.metadata.properties.find(*config.compatibility_group);
  if (found == definition.metadata.properties.end()) return std::nullopt;
  return found->second;
}

}  // namespace

StatusOr<Reasons> check_version(const Subjects& subjects, const std::string& subject,
                                const Candidate& candidate, std::int32_t number) {
  const Config config = subjects.config(subject);
  const Definition& old = subjects.schema_of(subject, *subjects.version(subject, number)).definition;
  if (group_of(old, config) != group_of(candidate.definition, config)) return Reasons();
  return compare(subjects, subject, candidate, number, config.level.value_or(Level::backward));
}

StatusOr<Reasons> check_subject(const Subjects& subjects, const std::string& subject,
                                const Candidate& candidate) {
  const Subjects::Versions* versions = subjects.versions(subject);
  if (versions == nullptr) return Reasons();
  const Config config = subjects.config(subject);
  const Level level = config.level.value_or(Level::backward);
  const std::optional<std::string> group = group_of(candidate.definition, config);
  for (auto each = versions->rbegin(); each != versions->rend(); ++each) {
    if (each->second.deleted) continue;
    if (group_of(subjects.schema_of(subject, each->second).definition, config) != group) continue;
    StatusOr<Reasons> reasons = compare(subjects, subject, candidate, each->first, level);
    if (!reasons.ok() || !reasons->empty() || !is_transitive(level)) return reasons;
  }
  return Reasons();
}

}  // namespace wt::registry
