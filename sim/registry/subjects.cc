#include "sim/registry/subjects.h"

#include <algorithm>

#include "sim/kernel/finding.h"
#include "sim/registry/names.h"

namespace wt::registry {
namespace {

template <class Map, class Key>
const typename Map::mapped_type* find_in(const Map& map, const Key& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

// Removes an id from one entry of an index, and the entry with its last id.
template <class Index, class Key>
void unlist(Index& index, const Key& key, const Subjects::SchemaId& id) {
  const auto found = index.find(key);
  if (found == index.end()) return;
  found->second.erase(id);
  if (found->second.empty()) index.erase(found);
}

template <class Index, class Key>
std::vector<Subjects::SchemaId> listed(const Index& index, const Key& key) {
  const auto* ids = find_in(index, key);
  if (ids == nullptr) return {};
  return {ids->begin(), ids->end()};
}

template <class Value>
void inherit(std::optional<Value>& field, const std::optional<Value>& from) {
  if (!field) field = from;
}

std::size_t config_size_bytes(const ConfigChange& change) {
  return value_of(change).value_or("").size();
}

}  // namespace

void Subjects::apply(const Change& change) {
  std::visit([this](const auto& typed) { on(typed); }, change);
}

void Subjects::on(const ContextChange& change) {
  WT_INVARIANT(change.value.max_id >= max_id(change.context), "registry.ids",
               "a schema id would be used again");
  contexts_[change.context] = change.value;
}

void Subjects::on(const SchemaChange& change) {
  const SchemaId id(change.context, change.id);
  const auto found = schemas_.find(id);
  WT_INVARIANT((found == schemas_.end()) == change.value.has_value(), "registry.schema",
               "a schema is replaced, or one that does not exist is erased");
  if (change.value) {
    StoredSchema& stored = schemas_[id];
    stored.definition = *change.value;
    stored.guid = guid_of(stored.definition);
    stored.serial = ++last_serial_;
    by_guid_[stored.guid].insert(id);
    for (const Reference& reference : stored.definition.references)
      referrers_[{qualify(reference.subject, change.context), reference.version}].insert(id);
    size_bytes_ += stored_size_bytes(stored.definition);
    return;
  }
  const StoredSchema& stored = found->second;
  WT_INVARIANT(stored.uses.empty(), "registry.schema", "a schema is erased while a version has it");
  unlist(by_guid_, stored.guid, id);
  for (const Reference& reference : stored.definition.references)
    unlist(referrers_, std::pair(qualify(reference.subject, change.context), reference.version), id);
  size_bytes_ -= stored_size_bytes(stored.definition);
  cache_.erase(stored.serial);
  schemas_.erase(found);
}

void Subjects::on(const VersionChange& change) {
  const std::string context(context_of(change.subject));
  Versions& all = subjects_[change.subject];
  VersionIndex& its_index = indexes_[change.subject];
  if (const auto old = all.find(change.version); old != all.end()) {
    schemas_.at({context, old->second.id}).uses.erase(old->second.sequence);
    all.erase(old);
    its_index.erase_version(change.version);
    --version_count_;
  }
  if (change.value) {
    const auto stored = schemas_.find({context, change.value->id});
    WT_INVARIANT(stored != schemas_.end(), "registry.version", "a version has a schema that does not exist");
    stored->second.uses[change.value->sequence] = SubjectVersion{change.subject, change.version};
    all[change.version] = *change.value;
    its_index.add_version(change.version, stored->second.guid);
    ++version_count_;
    next_sequence_ = std::max(next_sequence_, change.value->sequence + 1);
    return;
  }
  WT_INVARIANT(referrers(change.subject, change.version).empty(), "registry.reference",
               "a version is erased while a schema refers to it");
  if (!all.empty()) return;
  subjects_.erase(change.subject);
  indexes_.erase(change.subject);
}

void Subjects::on(const ConfigChange& change) {
  if (const Config* old = own_config(change.scope)) size_bytes_ -= config_size_bytes({change.scope, *old});
  size_bytes_ += config_size_bytes(change);
  if (change.value) {
    configs_[change.scope] = *change.value;
  } else {
    configs_.erase(change.scope);
  }
}

void Subjects::on(const ModeChange& change) {
  if (change.value) {
    modes_[change.scope] = *change.value;
  } else {
    modes_.erase(change.scope);
  }
}

const StoredSchema* Subjects::schema(std::int32_t id, std::string_view context) const {
  return find_in(schemas_, SchemaId(context, id));
}

const Subjects::Versions* Subjects::versions(std::string_view subject) const {
  return find_in(subjects_, subject);
}

const Version* Subjects::version(std::string_view subject, std::int32_t number) const {
  const Versions* all = versions(subject);
  return all == nullptr ? nullptr : find_in(*all, number);
}

const Config* Subjects::own_config(std::string_view scope) const {
  return find_in(configs_, scope);
}

const Mode* Subjects::own_mode(std::string_view scope) const {
  return find_in(modes_, scope);
}

const StoredSchema& Subjects::schema_of(std::string_view subject, const Version& version) const {
  return schemas_.at(SchemaId(context_of(subject), version.id));
}

std::int32_t Subjects::latest(std::string_view subject, bool include_deleted) const {
  const Versions* all = versions(subject);
  if (all == nullptr) return 0;
  for (auto each = all->rbegin(); each != all->rend(); ++each) {
    if (include_deleted || !each->second.deleted) return each->first;
  }
  return 0;
}

std::int32_t Subjects::max_id(std::string_view context) const {
  const Context* found = find_in(contexts_, context);
  return found == nullptr ? 0 : found->max_id;
}

std::vector<Subjects::SchemaId> Subjects::ids_with_guid(std::string_view guid) const {
  return listed(by_guid_, guid);
}

std::vector<Subjects::SchemaId> Subjects::referrers(const std::string& subject, std::int32_t number) const {
  return listed(referrers_, std::pair(subject, number));
}

Config Subjects::config(std::string_view scope) const {
  const Config* own = own_config(scope);
  Config result = own == nullptr ? Config() : *own;
  if (const Config* parent = own_config(context_of(scope))) {
    inherit(result.level, parent->level);
    inherit(result.normalize, parent->normalize);
    inherit(result.validate_new_schemas, parent->validate_new_schemas);
    inherit(result.compatibility_group, parent->compatibility_group);
    inherit(result.default_metadata, parent->default_metadata);
    inherit(result.override_metadata, parent->override_metadata);
  }
  if (!result.level) result.level = Level::backward;
  return result;
}

Mode Subjects::mode(std::string_view scope) const {
  const Mode* found = own_mode(scope);
  if (found == nullptr) found = own_mode(context_of(scope));
  return found == nullptr ? Mode::read_write : *found;
}

std::size_t Subjects::record_count() const {
  return contexts_.size() + schemas_.size() + version_count_ + configs_.size() + modes_.size();
}

}  // namespace wt::registry
