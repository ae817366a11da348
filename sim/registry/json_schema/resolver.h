// Numbers the locations in a schema and in the schemas that it imports, and finds the target of a "$ref".
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/json/value.h"

namespace wt::registry::json_schema {

enum class Draft : std::uint8_t { v4, v6, v7, v2019_09, v2020_12 };

// Returns the draft whose meta-schema has this URI.
std::optional<Draft> draft_from_uri(std::string_view uri);

// Tells whether java.net.URI takes the text. Confluent's registry demands that of a "$ref" up to draft 7.
bool is_valid_uri(std::string_view uri);

struct Document {
  std::string_view name;  // This is the name under which it is imported.
  const JsonValue* root;
};

using LocationId = std::uint32_t;

class Resolver {
 public:
  // The first document is the schema itself, and its root has the location 0. All must outlive the resolver.
  explicit Resolver(std::span<const Document> documents);

  const JsonValue& value_at(LocationId location) const { return *locations_[location].value; }
  Draft draft_at(LocationId location) const { return locations_[location].draft; }
  // Returns the location of the root of the document that contains `location`.
  LocationId root_of(LocationId location) const;
  // Returns the document's name and a JSON Pointer, for messages.
  std::string describe(LocationId location) const;

  // Returns the location of an object's member or, for a number, of an array's item.
  std::optional<LocationId> child(LocationId parent, std::string_view token);
  // Returns the location that `reference`, which stands at `from`, leads to.
  std::optional<LocationId> resolve(LocationId from, std::string_view reference);

  // After a limit has been exceeded, the results of `resolve` are incomplete.
  const Status& status() const { return status_; }

 private:
  struct Location {
    const JsonValue* value;
    LocationId parent;    // The root of a document is its own parent.
    LocationId resource;  // This is the nearest location with an "$id", or the document's root.
    Draft draft;
    std::string token;  // For the root of a document, this is the document's name.
    std::string uri;    // Only a resource has one.
  };

  std::string_view id_at(LocationId location) const;
  void apply_id(LocationId location, const std::string& base);
  std::string checked_uri(std::string uri);
  void index_schemas(LocationId location);
  void index_children(LocationId location);
  void index_document(LocationId root);
  std::optional<LocationId> find_resource(LocationId from, std::string_view uri);
  std::optional<LocationId> find_fragment(LocationId resource, const std::string& fragment);

  std::deque<Location> locations_;  // The roots of the documents come first.
  std::size_t document_count_;
  std::map<std::pair<LocationId, std::string>, LocationId> children_;
  // Most schemas use only JSON Pointers and the names of imports, so the identifiers inside a document are
  // collected when one is first needed.
  std::vector<bool> is_indexed_;
  std::map<std::string, LocationId> resources_;
  std::map<std::pair<LocationId, std::string>, LocationId> anchors_;
  Status status_;
};

}  // namespace wt::registry::json_schema
