// What the schema registry stores. A change replaces or erases one record, and has one key in the metadata
// store.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/registry/schema.h"

namespace wt::registry {

enum class Level : std::uint8_t {
  none,
  backward,
  backward_transitive,
  forward,
  forward_transitive,
  full,
  full_transitive
};

enum class Mode : std::uint8_t { read_write, read_only, read_only_override, import };

// These are the names that the REST API uses, such as "FULL_TRANSITIVE" and "READONLY". Case does not count.
std::string_view level_name(Level level);
std::optional<Level> level_from_name(std::string_view name);
std::string_view mode_name(Mode mode);
std::optional<Mode> mode_from_name(std::string_view name);

struct Reference {
  std::string name;
  std::string subject;  // Without a context, it means the context of the schema that has the reference.
  std::int32_t version = 0;

  bool operator==(const Reference&) const = default;
};

struct Metadata {
  std::map<std::string, std::set<std::string>> tags;
  std::map<std::string, std::string> properties;
  std::set<std::string> sensitive;

  bool empty() const { return tags.empty() && properties.empty() && sensitive.empty(); }
  bool operator==(const Metadata&) const = default;
};

// Two schemas of one context have the same id if their definitions are equal.
struct Definition {
  SchemaType type = SchemaType::avro;
  std::string text;
  std::vector<Reference> references;
  Metadata metadata;

  bool operator==(const Definition&) const = default;
};

// Returns the fingerprint that the REST API calls `guid`. It is the same in all contexts and all registries.
std::string guid_of(const Definition& definition);
// Returns the number of bytes that the definition takes in the store.
std::size_t stored_size_bytes(const Definition& definition);

struct Version {
  std::int32_t id = 0;
  std::int64_t sequence = 0;  // It orders the versions of all subjects by their registration.
  std::int64_t registered_ms = 0;
  bool deleted = false;  // The version is soft-deleted.

  bool operator==(const Version&) const = default;
};

// A field that is absent is inherited from the subject's context.
struct Config {
  std::optional<Level> level;
  std::optional<bool> normalize;
  std::optional<bool> validate_new_schemas;
  std::optional<std::string> alias;  // It is never inherited.
  std::optional<std::string> compatibility_group;
  std::optional<Metadata> default_metadata;
  std::optional<Metadata> override_metadata;

  bool operator==(const Config&) const = default;
};

struct Context {
  std::int32_t max_id = 0;  // It outlives the deletion of the context, so that no id is assigned twice.
  bool deleted = false;

  bool operator==(const Context&) const = default;
};

// In each change, an absent value erases the record. Names are canonical (names.h).
struct ContextChange {
  std::string context;
  Context value;
};
struct SchemaChange {
  std::string context;
  std::int32_t id = 0;
  std::optional<Definition> value;
};
struct VersionChange {
  std::string subject;
  std::int32_t version = 0;
  std::optional<Version> value;
};
struct ConfigChange {
  std::string scope;  // A subject or a context.
  std::optional<Config> value;
};
struct ModeChange {
  std::string scope;
  std::optional<Mode> value;
};
using Change = std::variant<ContextChange, SchemaChange, VersionChange, ConfigChange, ModeChange>;

// All keys of changes begin with this. They sort so that a schema comes before the versions that use it.
inline constexpr std::string_view kRecordPrefix = "schema-registry/records/";

std::string key_of(const Change& change);
// Returns nothing for a change that erases its record.
std::optional<std::string> value_of(const Change& change);
// Returns nothing if the record is damaged.
std::optional<Change> change_from(std::string_view key, std::string_view value);

}  // namespace wt::registry
