// The contents of the schema registry: schemas, the versions of subjects, configuration and modes.
//
// It does no input or output, and only `apply` changes it. All names are canonical (names.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/registry/records.h"
#include "sim/registry/schema_cache.h"
#include "sim/registry/version_index.h"

namespace wt::registry {

struct SubjectVersion {
  std::string subject;
  std::int32_t version = 0;

  bool operator==(const SubjectVersion&) const = default;
};

struct StoredSchema {
  Definition definition;
  std::string guid;
  // These are the versions that have this schema, soft-deleted ones too, by `Version::sequence`.
  std::map<std::int64_t, SubjectVersion> uses;

  std::int64_t serial = 0;       // No other schema of any context has had it.
  mutable std::string identity;  // It is empty until identity.cc needs it.
};

class Subjects {
 public:
  template <class Value>
  using ByName = std::map<std::string, Value, std::less<>>;
  using Versions = std::map<std::int32_t, Version>;
  using SchemaId = std::pair<std::string, std::int32_t>;  // A context, and an id in it.

  // A schema must be added before its versions, and erased after them.
  void apply(const Change& change);

  // Each of these returns nullptr if there is no such thing. Soft-deleted versions count.
  const StoredSchema* schema(std::int32_t id, std::string_view context = {}) const;
  const Versions* versions(std::string_view subject) const;
  const Version* version(std::string_view subject, std::int32_t number) const;
  const Config* own_config(std::string_view scope) const;
  const Mode* own_mode(std::string_view scope) const;

  // Returns the schema of a version of the subject.
  const StoredSchema& schema_of(std::string_view subject, const Version& version) const;
  // Returns the number of the subject's last version, or 0 if it has none.
  std::int32_t latest(std::string_view subject, bool include_deleted = false) const;

  // Every subject here has a version, but all of its versions may be soft-deleted.
  const ByName<Versions>& subjects() const { return subjects_; }
  // The default context is here only once it has had a schema.
  const ByName<Context>& contexts() const { return contexts_; }
  const ByName<Mode>& modes() const { return modes_; }
  std::int32_t max_id(std::string_view context) const;
  std::vector<SchemaId> ids_with_guid(std::string_view guid) const;
  // Returns the schemas that have a reference to the version.
  std::vector<SchemaId> referrers(const std::string& subject, std::int32_t number) const;

  // These return what holds for a subject or a context after inheritance. The level is always present.
  Config config(std::string_view scope) const;
  Mode mode(std::string_view scope) const;

  std::int64_t next_sequence() const { return next_sequence_; }
  // These are what the limits of the registry apply to.
  std::size_t record_count() const;
  std::size_t size_bytes() const { return size_bytes_; }

  // Reading fills these two, but they never change a response. The subject must have a version.
  SchemaCache& cache() const { return cache_; }
  VersionIndex& index(const std::string& subject) const { return indexes_.at(subject); }

 private:
  void on(const ContextChange& change);
  void on(const SchemaChange& change);
  void on(const VersionChange& change);
  void on(const ConfigChange& change);
  void on(const ModeChange& change);

  ByName<Context> contexts_;
  std::map<SchemaId, StoredSchema> schemas_;
  ByName<Versions> subjects_;
  ByName<Config> configs_;
  ByName<Mode> modes_;

  ByName<std::set<SchemaId>> by_guid_;
  std::map<std::pair<std::string, std::int32_t>, std::set<SchemaId>> referrers_;
  mutable ByName<VersionIndex> indexes_;
  mutable SchemaCache cache_;
  std::int64_t last_serial_ = 0;
  std::int64_t next_sequence_ = 1;
  std::size_t version_count_ = 0;
  std::size_t size_bytes_ = 0;
};

}  // namespace wt::registry
