// Resolves the type names of Protobuf files.
//
// A name is looked up from the innermost scope outwards, among the types of all files that the resolver was
// given and the well-known types. As in the registry, it does not matter which file imports which.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/lookup_map.h"
#include "sim/kernel/status.h"
#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// The files must stay in place and outlive the resolver. If two types have one name, the first one counts.
class Resolver {
 public:
  // Gives the types of a new file their full names, and makes them known.
  void declare(File& file);
  // Makes the types of a resolved file known.
  void add_reference(const File& file);
  // Resolves the names that a declared file uses.
  void resolve(File& file);

  // Returns the first error of any call.
  const Status& status() const { return status_; }
  // Returns the total length of the names that the resolver has handled.
  std::size_t work_bytes() const { return work_bytes_; }

 private:
  enum class Use : std::uint8_t { repeated_field, other_field, message_only };

  void name_types(Declarations& declarations, std::string_view package, std::string_view scope);
  std::string declared_name(std::string_view scope, std::string_view name);
  void add_types(const Declarations& declarations);
  void resolve_declarations(Declarations& declarations, std::string_view scope);
  void resolve_message(Message& message);
  void resolve_fields(std::vector<Field>& fields, std::string_view scope);
  // `user` is the name, within `scope`, of the field or method that uses the type.
  void resolve_type(TypeName& type, std::string_view scope, std::string_view user, Use use);
  bool look_up(TypeName& type, std::string_view scope);
  bool try_name(TypeName& type, std::string full_name);
  // Counts the work for one name of this length, and returns whether the resolver may go on.
  bool charge(std::size_t name_bytes);

  LookupMap<std::string_view, const Message*> types_;  // The value is null for an enum.
  std::size_t work_bytes_ = 0;
  Status status_;
};

}  // namespace wt::registry::proto
