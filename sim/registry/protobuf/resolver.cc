#include "sim/registry/protobuf/resolver.h"

#include <optional>
#include <utility>

#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/well_known.h"

namespace wt::registry::proto {
namespace {

// A lookup costs time even if its name is short.
constexpr std::size_t kLookupOverhead_bytes = 16;

bool is_entry_field(const Field& field, std::int32_t number) {
  return field.number == number && field.map_key.empty() && field.label != Label::repeated;
}

// A message that claims to be a map entry, but has another shape, counts as an ordinary message.
bool has_shape_of_map_entry(const Message& message) {
  const Option* option = find_option(message.options, "map_entry");
  return option != nullptr && option->text == "true" && message.fields.size() == 2 &&
         is_entry_field(message.fields[0], 1) && is_entry_field(message.fields[1], 2) &&
         is_map_key_type(message.fields[0].type.written) && message.nested.messages.empty() &&
         message.nested.enums.empty();
}

}  // namespace

void Resolver::declare(File& file) {
  name_types(file.declarations, declared_name("", file.package), "");
  add_types(file.declarations);
}

void Resolver::add_reference(const File& file) {
  add_types(file.declarations);
}

void Resolver::resolve(File& file) {
  resolve_declarations(file.declarations, file.package);
  for (Service& service : file.services) {
    for (Method& method : service.methods) {
      resolve_type(method.input, file.package, method.name, Use::message_only);
      resolve_type(method.output, file.package, method.name, Use::message_only);
    }
  }
}

void Resolver::name_types(Declarations& declarations, std::string_view package, std::string_view scope) {
  for (Enum& enumeration : declarations.enums) {
    if (!status_.ok()) return;
    enumeration.full_name = declared_name(package, qualified(scope, enumeration.name));
  }
  for (Message& message : declarations.messages) {
    if (!status_.ok()) return;
    message.local_name = qualified(scope, message.name);
    message.full_name = declared_name(package, message.local_name);
    message.is_map_entry = has_shape_of_map_entry(message);
    name_types(message.nested, package, message.local_name);
  }
}

std::string Resolver::declared_name(std::string_view scope, std::string_view name) {
  std::string full_name = qualified(scope, name);
  if (charge(full_name.size()) && full_name.size() > kMaxFullName_bytes) {
    status_ = make_status(StatusCode::kResourceExhausted, "The full name that begins with " +
                                                              full_name.substr(0, 40) + " is longer than " +
                                                              std::to_string(kMaxFullName_bytes) + " bytes.");
  }
  return full_name;
}

void Resolver::add_types(const Declarations& declarations) {
  for (const Enum& enumeration : declarations.enums) {
    if (!charge(enumeration.full_name.size())) return;
    types_.insert(enumeration.full_name, nullptr);
  }
  for (const Message& message : declarations.messages) {
    if (!charge(message.full_name.size())) return;
    types_.insert(message.full_name, &message);
    add_types(message.nested);
  }
}

void Resolver::resolve_declarations(Declarations& declarations, std::string_view scope) {
  for (Message& message : declarations.messages) resolve_message(message);
  for (Extend& extend : declarations.extends) {
    resolve_type(extend.extendee, scope, "extend", Use::message_only);
    for (Field& field : extend.fields) {
      resolve_type(field.type, scope, field.name, Use::other_field);
      charge(extend.extendee.full_name.size());  // A descriptor repeats this name in each field.
    }
  }
}

void Resolver::resolve_message(Message& message) {
  resolve_fields(message.fields, message.full_name);
  for (Group& group : message.groups) resolve_fields(group.fields, message.full_name);
  for (Oneof& oneof : message.oneofs) {
    resolve_fields(oneof.fields, message.full_name);
    for (Group& group : oneof.groups) resolve_fields(group.fields, message.full_name);
  }
  resolve_declarations(message.nested, message.full_name);
}

void Resolver::resolve_fields(std::vector<Field>& fields, std::string_view scope) {
  for (Field& field : fields) {
    resolve_type(field.type, scope, field.name,
                 field.label == Label::repeated ? Use::repeated_field : Use::other_field);
    // Converting between a map and its entries copies a full name that is not known yet.
    if (!types_of(field).key.empty()) charge(kMaxFullName_bytes);
  }
}

void Resolver::resolve_type(TypeName& type, std::string_view scope, std::string_view user, Use use) {
  if (!status_.ok()) return;
  std::string_view problem;
  if (scalar_named(type.written) == nullptr && !look_up(type, scope)) {
    problem = "is declared neither in the schema nor in its references";
  } else if (use == Use::message_only && type.kind != TypeName::Kind::message) {
    problem = "is not a message";
  } else if (use != Use::repeated_field && type.message != nullptr && type.message->is_map_entry) {
    problem = "is a map entry, which only a repeated field of a message can use";
  }
  if (problem.empty() || !status_.ok()) return;
  status_ =
      make_status(StatusCode::kInvalidArgument, "The type " + type.written + " of " + qualified(scope, user) +
                                                    " " + std::string(problem) + ".");
}

bool Resolver::look_up(TypeName& type, std::string_view scope) {
  if (type.written.starts_with('.')) return try_name(type, type.written.substr(1));
  while (!try_name(type, qualified(scope, type.written))) {
    if (scope.empty() || !status_.ok()) return false;
    const std::size_t dot = scope.rfind('.');
    scope = scope.substr(0, dot == std::string_view::npos ? 0 : dot);
  }
  return true;
}

bool Resolver::try_name(TypeName& type, std::string full_name) {
  if (!charge(full_name.size())) return false;
  if (const Message* const* found = types_.find(std::string_view(full_name))) {
    type.message = *found;
    type.kind = *found != nullptr ? TypeName::Kind::message : TypeName::Kind::enumeration;
  } else if (const std::optional<TypeName::Kind> kind = well_known_kind(full_name)) {
    type.kind = *kind;
  } else {
    return false;
  }
  type.full_name = std::move(full_name);
  return true;
}

bool Resolver::charge(std::size_t name_bytes) {
  work_bytes_ += name_bytes + kLookupOverhead_bytes;
  if (status_.ok() && work_bytes_ > kMaxResolution_bytes) {
    status_ = make_status(StatusCode::kResourceExhausted,
                          "The schema and its references have too many long names to resolve.");
  }
  return status_.ok();
}

}  // namespace wt::registry::proto
