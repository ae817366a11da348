#include "sim/cluster/dump/registry_lines.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/registry/limits.h"
#include "sim/registry/names.h"
#include "sim/registry/parsing.h"
#include "sim/registry/store.h"

namespace wt::cluster::dump {
namespace {

using registry::Change;

Status unfit(const std::string& sentence) {
  return make_status(StatusCode::kInvalidArgument, sentence);
}

// The order of the keys puts a schema before the versions that use it.
std::vector<Change> stored_changes(Cluster& cluster) {
  std::vector<Change> changes;
  for (const metadata::KeyValue& item : cluster.metadata_store().items(registry::kRecordPrefix)) {
    if (std::optional<Change> change = registry::change_from(item.key, item.value.text()))
      changes.push_back(*std::move(change));
  }
  return changes;
}

std::optional<registry::Metadata> metadata_in(const std::optional<SchemaMetadata>& given) {
  if (!given) return std::nullopt;
  registry::Metadata metadata;
  for (const auto& [path, tags] : given->tags.entries) metadata.tags[path].insert(tags.begin(), tags.end());
  metadata.properties.insert(given->properties.entries.begin(), given->properties.entries.end());
  metadata.sensitive.insert(given->sensitive.begin(), given->sensitive.end());
  return metadata;
}

std::optional<SchemaMetadata> metadata_field(const std::optional<registry::Metadata>& metadata) {
  if (!metadata) return std::nullopt;
  SchemaMetadata field;
  for (const auto& [path, tags] : metadata->tags)
    field.tags.entries.emplace_back(path, std::vector<std::string>(tags.begin(), tags.end()));
  field.properties.entries.assign(metadata->properties.begin(), metadata->properties.end());
  field.sensitive.assign(metadata->sensitive.begin(), metadata->sensitive.end());
  return field;
}

// A registry lists its schemas by subject. Lines that are in a usable order keep it.
Contents::Lines<SchemaLine> referenced_first(const Contents::Lines<SchemaLine>& lines) {
  std::multimap<std::pair<std::string, std::int32_t>, std::size_t> by_version;
  const auto name_of = [](const std::string& subject) {
    return std::string(registry::local_name(registry::qualify(subject)));
  };
  for (std::size_t i = 0; i < lines.size(); ++i)
    by_version.insert({{name_of(lines[i].line.subject), lines[i].line.version}, i});
  Contents::Lines<SchemaLine> ordered;
  std::vector<bool> is_seen(lines.size());
  const auto unseen_reference = [&](const SchemaLine& line) -> std::optional<std::size_t> {
    const std::string own = registry::qualify(line.subject);
    for (const SchemaReference& reference : line.references.value_or(std::vector<SchemaReference>())) {
      const std::string named =
          reference.subject.starts_with(':') ? registry::qualify(reference.subject) : own;
      for (auto [one, end] = by_version.equal_range({name_of(reference.subject), reference.version});
           one != end; ++one) {
        const std::string found = registry::qualify(lines[one->second].line.subject);
        if (!is_seen[one->second] && registry::context_of(found) == registry::context_of(named))
          return one->second;
      }
    }
    return std::nullopt;
  };
  for (std::size_t first = 0; first < lines.size(); ++first) {
    if (is_seen[first]) continue;
    for (std::vector<std::size_t> path = {first}; !path.empty();) {
      is_seen[path.back()] = true;
      if (const std::optional<std::size_t> next = unseen_reference(lines[path.back()].line)) {
        path.push_back(*next);
      } else {
        ordered.push_back(lines[path.back()]);
        path.pop_back();
      }
    }
  }
  return ordered;
}

class RegistryPlanner {
 public:
  RegistryPlanner(Cluster& cluster, registry::Subjects& subjects)
      : now_ms_(to_ms(cluster.kernel().now())), subjects_(subjects) {
    for (const Change& change : stored_changes(cluster)) subjects_.apply(change);
  }

  template <class Line>
  Status add_all(const Contents::Lines<Line>& lines) {
    for (const auto& [number, line] : lines) {
      if (const Status added = add(line); !added.ok()) return refuse_line(number, message_of(added));
    }
    return ok_status();
  }

  std::vector<Change> take() { return std::move(changes_); }

 private:
  Status emit(const std::string& name, Change change) {
    if (name.size() > registry::kMaxName_bytes)
      return unfit(absl::StrCat("A name has at most ", registry::kMaxName_bytes, " bytes."));
    const bool fits = registry::value_of(change)->size() <= registry::kMaxRecord_bytes;
    subjects_.apply(change);
    changes_.push_back(std::move(change));
    if (fits && subjects_.record_count() <= registry::kMaxRecords &&
        subjects_.size_bytes() <= registry::kMaxStored_bytes)
      return ok_status();
    return unfit("This is more than the schema registry can hold.");
  }

  Status add(const SchemaLine& line) {
    const std::string subject = registry::qualify(line.subject);
    const std::string context(registry::context_of(subject));
    if (registry::local_name(subject).empty()) return unfit("The field 'subject' names only a context.");
    registry::Definition given{*registry::type_from_name(line.schema_type),
                               line.schema,
                               {},
                               metadata_in(line.metadata).value_or(registry::Metadata())};
    for (const SchemaReference& reference : line.references.value_or(std::vector<SchemaReference>()))
      given.references.push_back({reference.name, reference.subject, reference.version});
    const StatusOr<registry::Candidate> candidate =
        registry::make_candidate(subjects_, context, given, false);
    if (!candidate.ok()) return candidate.status();

    const registry::StoredSchema* const stored = subjects_.schema(line.id, context);
    if (stored != nullptr && stored->definition != candidate->definition && stored->definition != given)
      return unfit(absl::StrCat("The id ", line.id, " belongs to another schema already."));
    if (const registry::Version* const known = subjects_.version(subject, line.version)) {
      if (known->id == line.id) return ok_status();
      return unfit(
          absl::StrCat("Version ", line.version, " of the subject has the id ", known->id, " already."));
    }
    const registry::Subjects::Versions* const versions = subjects_.versions(subject);
    if (versions != nullptr && versions->size() >= registry::kMaxVersions)
      return unfit(absl::StrCat("A subject has at most ", registry::kMaxVersions, " versions."));

    Status status;
    if (stored == nullptr) {
      const std::int32_t max_id = std::max(line.id, subjects_.max_id(context));
      status.Update(emit(subject, registry::ContextChange{context, {max_id, false}}));
      status.Update(emit(subject, registry::SchemaChange{context, line.id, candidate->definition}));
    }
    const registry::Version version{line.id, subjects_.next_sequence(), line.timestamp_ms.value_or(now_ms_),
                                    line.deleted.value_or(false)};
    status.Update(emit(subject, registry::VersionChange{subject, line.version, version}));
    return status;
  }

  Status add(const RegistryConfigLine& line) {
    registry::Config config{std::nullopt,
                            line.normalize,
                            line.validate_new_schemas,
                            line.alias,
                            line.compatibility_group,
                            metadata_in(line.default_metadata),
                            metadata_in(line.override_metadata)};
    if (line.compatibility) config.level = registry::level_from_name(*line.compatibility);
    if (line.compatibility && !config.level)
      return unfit("The field 'compatibility' must be a level such as BACKWARD.");
    const std::string scope = registry::qualify(line.subject);
    return emit(scope, registry::ConfigChange{scope, std::move(config)});
  }

  Status add(const RegistryModeLine& line) {
    const std::optional<registry::Mode> mode = registry::mode_from_name(line.mode);
    if (!mode) return unfit("The field 'mode' must be a mode such as READONLY.");
    const std::string scope = registry::qualify(line.subject);
    return emit(scope, registry::ModeChange{scope, mode});
  }

  Status add(const RegistryContextLine& line) {
    const std::string context = registry::context_from_label(line.context);
    const std::int32_t max_id = std::max(line.max_id, subjects_.max_id(context));
    return emit(context, registry::ContextChange{context, {max_id, line.deleted.value_or(false)}});
  }

  std::int64_t now_ms_;
  registry::Subjects& subjects_;
  std::vector<Change> changes_;
};

SchemaLine schema_line(const registry::Subjects& subjects, const registry::VersionChange& change) {
  const registry::Version& version = *change.value;
  const registry::Definition& definition = subjects.schema_of(change.subject, version).definition;
  SchemaLine line;
  line.subject = change.subject;
  line.version = change.version;
  line.id = version.id;
  line.schema_type = registry::type_name(definition.type);
  line.schema = definition.text;
  for (const registry::Reference& reference : definition.references) {
    if (!line.references) line.references.emplace();
    line.references->push_back({reference.name, reference.subject, reference.version});
  }
  if (!definition.metadata.empty()) line.metadata = metadata_field(definition.metadata);
  line.timestamp_ms = version.registered_ms;
  line.deleted = flag_of(version.deleted);
  return line;
}

RegistryConfigLine config_line(const registry::ConfigChange& change) {
  const registry::Config& config = *change.value;
  return {change.scope,
          config.level ? std::optional(std::string(registry::level_name(*config.level))) : std::nullopt,
          config.normalize,
          config.validate_new_schemas,
          config.alias,
          config.compatibility_group,
          metadata_field(config.default_metadata),
          metadata_field(config.override_metadata)};
}

}  // namespace

StatusOr<std::vector<Change>> plan_registry(Cluster& cluster, const Contents& contents,
                                            registry::Subjects& subjects) {
  RegistryPlanner planner(cluster, subjects);
  if (!contents.registry_line) return std::vector<Change>();
  if (!cluster.options().registry)
    return refuse_line(*contents.registry_line, "This cluster has no schema registry.");
  Status status = planner.add_all(referenced_first(contents.schemas));
  if (status.ok()) status = planner.add_all(contents.registry_configs);
  if (status.ok()) status = planner.add_all(contents.registry_modes);
  if (status.ok()) status = planner.add_all(contents.registry_contexts);
  if (!status.ok()) return status;
  return planner.take();
}

void apply_to_registry(Cluster& cluster, const std::vector<Change>& changes) {
  if (changes.empty()) return;
  registry::import_changes(cluster.metadata_store(), changes);
  // The registry reads the store only when it starts.
  const BrokerStatus before = cluster.registry_status();
  if (before != BrokerStatus::down) cluster.restart_registry();
  if (before == BrokerStatus::paused) cluster.pause_registry();
}

void append_registry_lines(std::string& text, Cluster& cluster) {
  const std::vector<Change> changes = stored_changes(cluster);
  // In the order of their registration, every schema comes after those that it refers to.
  std::map<std::int64_t, const registry::VersionChange*> versions;
  std::map<std::string, std::int32_t> highest_ids;
  for (const Change& change : changes) {
    if (const auto* const version = std::get_if<registry::VersionChange>(&change))
      versions[version->value->sequence] = version;
    if (const auto* const schema = std::get_if<registry::SchemaChange>(&change))
      highest_ids[schema->context] = std::max(highest_ids[schema->context], schema->id);
  }
  for (const auto& [sequence, version] : versions)
    append_line(text, schema_line(cluster.registry_subjects(), *version));
  for (const Change& change : changes) {
    if (const auto* const config = std::get_if<registry::ConfigChange>(&change))
      append_line(text, config_line(*config));
    if (const auto* const mode = std::get_if<registry::ModeChange>(&change))
      append_line(text, RegistryModeLine{mode->scope, std::string(registry::mode_name(*mode->value))});
    const auto* const context = std::get_if<registry::ContextChange>(&change);
    if (context == nullptr) continue;
    // Usually the schemas say all there is to say about their context.
    const auto highest = highest_ids.find(context->context);
    if (highest != highest_ids.end() && context->value == registry::Context{highest->second, false}) continue;
    append_line(text, RegistryContextLine{registry::context_label(context->context), context->value.max_id,
                                          flag_of(context->value.deleted)});
  }
}

}  // namespace wt::cluster::dump
