// A parsed schema of any format, as the schema registry sees it.
//
// Each format has a folder with a function of the type `Parse`. Parsing, printing and comparing are pure
// functions. A schema is client input, so each of them has limits on size, depth and steps.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"

namespace wt::registry {

inline constexpr std::size_t kMaxSchema_bytes = 1024 * 1024;

enum class SchemaType : std::uint8_t { avro, json, protobuf };

// Returns the name that the REST API uses: "AVRO", "JSON" or "PROTOBUF".
std::string_view type_name(SchemaType type);
std::optional<SchemaType> type_from_name(std::string_view name);

// One reason why a reader cannot read what a writer wrote.
struct Incompatibility {
  std::string rule;     // The registry's name for this kind of difference, such as "TYPE_MISMATCH".
  std::string path;     // The place of the difference, in the notation of the format.
  std::string message;  // A sentence that names the field and says what is wrong with it.
};

class Schema;
using SchemaPtr = std::shared_ptr<const Schema>;

// A schema that another one imports by `name`. It has the importer's type and keeps its own references.
struct ResolvedReference {
  std::string name;
  SchemaPtr schema;
};

class Schema {
 public:
  explicit Schema(std::span<const ResolvedReference> references)
      : references_(references.begin(), references.end()) {}
  virtual ~Schema() = default;

  // A schema keeps its references alive, and points into them instead of copying them.
  std::span<const ResolvedReference> references() const { return references_; }

  virtual SchemaType type() const = 0;
  // Returns the text that the registry stores. Schemas with equal texts and references are one schema.
  virtual const std::string& text() const = 0;
  // Returns the text that the registry stores when a request asks for normalization.
  virtual std::string normalized_text() const = 0;
  // Returns a text that is equal for two spellings of one schema. Only in Avro does it differ from `text()`.
  virtual std::string identity_text() const { return text(); }
  // Returns the schema in the form that the parameter `format` names, or nothing if there is no such form.
  virtual std::optional<std::string> formatted_text(std::string_view format) const = 0;
  // Returns why this schema cannot read data that was written with `writer`, which must have the same type.
  // The list is empty if it can. The status is ResourceExhausted if the comparison takes too many steps.
  virtual StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const = 0;
  // Fails for a mistake that is tolerated in an imported or a stored schema, but not in a new one.
  virtual Status check_as_new() const { return ok_status(); }
  // Estimates the memory of this schema, without that of its references.
  virtual std::size_t memory_bytes() const;

 private:
  std::vector<ResolvedReference> references_;
};

// Returns the references, then theirs, and so on. Of two with one name, only the nearer one counts.
std::vector<const ResolvedReference*> reachable_references(std::span<const ResolvedReference> references);

// The status is InvalidArgument for a text that is not a valid schema, and ResourceExhausted for one beyond
// a limit. Its message is a sentence for the client.
using Parse = StatusOr<SchemaPtr> (*)(std::string_view text, std::span<const ResolvedReference> references);

}  // namespace wt::registry
