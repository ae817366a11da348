#include "sim/registry/avro/printer.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace wt::registry::avro {
namespace {

constexpr std::size_t kMaxJsonDepth = JsonParseOptions().max_depth;

// Returns the shortest name by which Avro refers to a type from within `enclosing_space`.
std::string relative_name(const std::string& space, const std::string& simple,
                          const std::string& enclosing_space) {
  const bool is_short = space.empty() || (space == enclosing_space && !primitive_kind(simple));
  return is_short ? simple : space + "." + simple;
}

std::size_t depth_of(const JsonValue& value) {
  if (!value.is_array() && !value.is_object()) return 0;
  std::size_t deepest = 0;
  for (const JsonValue& item : value.items()) deepest = std::max(deepest, depth_of(item));
  for (const JsonMember& member : value.members()) deepest = std::max(deepest, depth_of(member.value));
  return deepest + 1;
}

class Printer {
 public:
  Printer(const Definition& definition, Form form)
      : definition_(definition), form_(form), printed_space_(definition.types.size()) {}

  StatusOr<std::string> print() {
    print_type(definition_.root, "");
    if (!is_too_deep_) return std::move(out_);
    return make_status(StatusCode::kResourceExhausted,
                       "The schema is nested more than " + std::to_string(kMaxJsonDepth) +
                           " levels deep when each type is defined where it is first used.");
  }

 private:
  void open(char bracket) {
    out_ += bracket;
    if (++depth_ > kMaxJsonDepth) is_too_deep_ = true;
  }
  void close(char bracket) {
    out_ += bracket;
    --depth_;
  }
  void separate() {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
  }
  void print_key(std::string_view key) {
    separate();
    out_ += quote_json(key) + ":";
  }
  void print_text(std::string_view key, std::string_view text) {
    print_key(key);
    out_ += quote_json(text);
  }
  void print_value(std::string_view key, const JsonValue& value) {
    print_key(key);
    if (depth_ + depth_of(value) > kMaxJsonDepth) is_too_deep_ = true;
    out_ += print_json(value, {.numbers = JsonNumbers::java_double, .sort_keys = form_ != Form::stored});
  }
  void print_list(std::string_view key, const std::vector<std::string>& texts) {
    print_key(key);
    open('[');
    for (const std::string& text : texts) {
      separate();
      out_ += quote_json(text);
    }
    close(']');
  }

  void print_type(TypeId id, const std::string& space);
  void print_named(TypeId id, const std::string& enclosing_space);
  void print_field(const Field& field, const std::string& space);
  void print_normalized_default(const Type& type, const JsonValue& value);
  void print_properties(const JsonValue& properties);
  void print_aliases(const Type& type, const std::string& space);
  const std::string& space_to_print(const Name& name, const std::string& enclosing_space) const;

  const Definition& definition_;
  Form form_;
  // For each named type that has been defined in the text, this is the namespace that it has there.
  std::vector<std::optional<std::string>> printed_space_;
  std::string out_;
  std::size_t depth_ = 0;
  bool is_too_deep_ = false;
};

void Printer::print_type(TypeId id, const std::string& space) {
  const Type& type = definition_[id];
  if (is_too_deep_) return;
  if (type.is_named()) return print_named(id, space);
  if (type.kind == Kind::union_of) {
    open('[');
    for (const TypeId branch : type.children) {
      separate();
      print_type(branch, space);
    }
    return close(']');
  }
  if (type.is_primitive() && type.properties.is_null()) {
    out_ += quote_json(kind_name(type.kind));
    return;
  }
  open('{');
  print_text("type", kind_name(type.kind));
  if (!type.is_primitive()) {
    print_key(type.kind == Kind::array ? "items" : "values");
    print_type(type.children.front(), space);
  }
  print_properties(type.properties);
  close('}');
}

// Confluent's normalization moves a type without a namespace into the enclosing one. Ours does the same, so
// that both find the same schemas equal, unless another type has that name.
const std::string& Printer::space_to_print(const Name& name, const std::string& enclosing_space) const {
  const bool moves = form_ == Form::normalized && name.space.empty() &&
                     !definition_.named.contains(enclosing_space + "." + name.simple);
  return moves ? enclosing_space : name.space;
}

void Printer::print_named(TypeId id, const std::string& enclosing_space) {
  const Type& type = definition_[id];
  if (printed_space_[id] || type.origin != nullptr) {
    const std::string known_space = printed_space_[id].value_or(type.name.space);
    out_ += quote_json(relative_name(known_space, type.name.simple, enclosing_space));
    return;
  }
  const std::string& space = printed_space_[id].emplace(space_to_print(type.name, enclosing_space));
  open('{');
  print_text("type", type.is_error ? std::string_view("error") : kind_name(type.kind));
  print_text("name", type.name.simple);
  if (space != enclosing_space) print_text("namespace", space);
  if (type.doc) print_text("doc", *type.doc);
  if (type.kind == Kind::record) {
    print_key("fields");
    open('[');
    for (const Field& field : type.fields) print_field(field, space);
    close(']');
  } else if (type.kind == Kind::enumeration) {
    print_list("symbols", type.symbols);
    if (type.default_symbol) print_text("default", *type.default_symbol);
  } else {
    print_value("size", JsonValue::integer(type.size_bytes));
  }
  print_properties(type.properties);
  print_aliases(type, space);
  close('}');
}

void Printer::print_aliases(const Type& type, const std::string& space) {
  std::vector<Name> aliases = type.aliases;
  if (form_ != Form::stored) std::ranges::stable_sort(aliases, {}, &Name::full);
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (const Name& alias : aliases) {
    std::string name = relative_name(alias.space.empty() ? space : alias.space, alias.simple, space);
    if (seen.insert(name).second) names.push_back(std::move(name));
  }
  if (!names.empty()) print_list("aliases", names);
}

void Printer::print_field(const Field& field, const std::string& space) {
  separate();
  open('{');
  print_text("name", field.name);
  print_key("type");
  print_type(field.type, space);
  if (field.doc) print_text("doc", *field.doc);
  if (field.default_value && form_ == Form::normalized) {
    print_normalized_default(definition_[field.type], *field.default_value);
  } else if (field.default_value) {
    print_value("default", *field.default_value);
  }
  if (!field.order.empty()) print_text("order", field.order);
  std::vector<std::string> aliases = field.aliases;
  if (form_ != Form::stored) std::ranges::stable_sort(aliases);
  if (!aliases.empty()) print_list("aliases", aliases);
  print_properties(field.properties);
  close('}');
}

// Confluent's normalization reads the default of a union as a value of the first branch, and drops a number
// or a string that is none.
void Printer::print_normalized_default(const Type& type, const JsonValue& value) {
  const bool has_branches = type.kind == Kind::union_of && !type.children.empty();
  const Kind kind = has_branches ? definition_[type.children.front()].kind : type.kind;
  const bool is_floating = kind == Kind::float32 || kind == Kind::float64;
  const bool is_integral = kind == Kind::int32 || kind == Kind::int64;
  const bool is_textual =
      kind == Kind::string || kind == Kind::bytes || kind == Kind::enumeration || kind == Kind::fixed;
  if (value.is_string() && !is_textual && (has_branches || !is_floating)) return;
  if (value.is_number() && !is_floating && !(is_integral && value.is_integer())) return;
  print_value("default", is_floating && value.to_int64() ? JsonValue::number(value.text() + ".0") : value);
}

void Printer::print_properties(const JsonValue& properties) {
  std::vector<const JsonMember*> members;
  for (const JsonMember& member : properties.members()) members.push_back(&member);
  if (form_ != Form::stored) std::ranges::stable_sort(members, {}, &JsonMember::key);
  for (const JsonMember* member : members) print_value(member->key, member->value);
}

}  // namespace

StatusOr<std::string> print_definition(const Definition& definition, Form form) {
  return Printer(definition, form).print();
}

}  // namespace wt::registry::avro
