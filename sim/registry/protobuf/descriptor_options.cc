#include "sim/registry/protobuf/descriptor_options.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>

namespace wt::registry::proto {
namespace {

// The names of the values of a bool or an enum, by number.
constexpr std::string_view kBool[] = {"false", "true"};
constexpr std::string_view kOptimizeMode[] = {"", "SPEED", "CODE_SIZE", "LITE_RUNTIME"};
constexpr std::string_view kCType[] = {"STRING", "CORD", "STRING_PIECE"};
constexpr std::string_view kJsType[] = {"JS_NORMAL", "JS_STRING", "JS_NUMBER"};
constexpr std::string_view kRetention[] = {"RETENTION_UNKNOWN", "RETENTION_RUNTIME", "RETENTION_SOURCE"};
constexpr std::string_view kIdempotency[] = {"IDEMPOTENCY_UNKNOWN", "NO_SIDE_EFFECTS", "IDEMPOTENT"};

// An option with neither `values` nor `members` is a string.
struct KnownOption {
  OptionScope scope;
  std::string_view name;
  std::uint32_t number;
  std::span<const std::string_view> values = {};
  std::optional<OptionScope> members = std::nullopt;
  bool is_repeated = false;
};

constexpr std::uint32_t kMetaExtension = 1088;

// Within a scope, the rows stand in the order in which a descriptor's options are printed.
constexpr KnownOption kKnownOptions[] = {
    {OptionScope::file, "java_package", 1},
    {OptionScope::file, "java_outer_classname", 8},
    {OptionScope::file, "java_multiple_files", 10, kBool},
    {OptionScope::file, "java_generate_equals_and_hash", 20, kBool},
    {OptionScope::file, "java_string_check_utf8", 27, kBool},
    {OptionScope::file, "optimize_for", 9, kOptimizeMode},
    {OptionScope::file, "go_package", 11},
    {OptionScope::file, "cc_generic_services", 16, kBool},
    {OptionScope::file, "java_generic_services", 17, kBool},
    {OptionScope::file, "py_generic_services", 18, kBool},
    {OptionScope::file, "deprecated", 23, kBool},
    {OptionScope::file, "cc_enable_arenas", 31, kBool},
    {OptionScope::file, "objc_class_prefix", 36},
    {OptionScope::file, "csharp_namespace", 37},
    {OptionScope::file, "swift_prefix", 39},
    {OptionScope::file, "php_class_prefix", 40},
    {OptionScope::file, "php_namespace", 41},
    {OptionScope::file, "php_metadata_namespace", 44},
    {OptionScope::file, "ruby_package", 45},
    {OptionScope::file, "(confluent.file_meta)", kMetaExtension, {}, OptionScope::meta},
    {OptionScope::message, "message_set_wire_format", 1, kBool},
    {OptionScope::message, "no_standard_descriptor_accessor", 2, kBool},
    {OptionScope::message, "deprecated", 3, kBool},
    {OptionScope::message, "map_entry", 7, kBool},
    {OptionScope::message, "(confluent.message_meta)", kMetaExtension, {}, OptionScope::meta},
    {OptionScope::field, "ctype", 1, kCType},
    {OptionScope::field, "packed", 2, kBool},
    {OptionScope::field, "jstype", 6, kJsType},
    {OptionScope::field, "lazy", 5, kBool},
    {OptionScope::field, "deprecated", 3, kBool},
    {OptionScope::field, "debug_redact", 16, kBool},
    {OptionScope::field, "retention", 17, kRetention},
    {OptionScope::field, "(confluent.field_meta)", kMetaExtension, {}, OptionScope::meta},
    {OptionScope::enumeration, "allow_alias", 2, kBool},
    {OptionScope::enumeration, "deprecated", 3, kBool},
    {OptionScope::enumeration, "(confluent.enum_meta)", kMetaExtension, {}, OptionScope::meta},
    {OptionScope::enum_value, "deprecated", 1, kBool},
    {OptionScope::enum_value, "debug_redact", 3, kBool},
    {OptionScope::enum_value, "(confluent.enum_value_meta)", kMetaExtension, {}, OptionScope::meta},
    {OptionScope::service, "deprecated", 33, kBool},
    {OptionScope::method, "deprecated", 33, kBool},
    {OptionScope::method, "idempotency_level", 34, kIdempotency},
    {OptionScope::meta, "doc", 1},
    {OptionScope::meta, "params", 2, {}, OptionScope::meta_param, true},
    {OptionScope::meta, "tags", 3, {}, std::nullopt, true},
    {OptionScope::meta, "rules", 4, {}, OptionScope::meta_rule, true},
    {OptionScope::meta_param, "key", 1},
    {OptionScope::meta_param, "value", 2},
    {OptionScope::meta_rule, "name", 1},
    {OptionScope::meta_rule, "doc", 2},
    {OptionScope::meta_rule, "expr", 3},
    {OptionScope::meta_rule, "sql", 4},
};

// Returns the values that the message has for one option, without names, or nothing if one is malformed.
std::optional<Options> read_values(const WireMessage& message, const KnownOption& known) {
  Options values;
  if (!known.values.empty()) {
    const std::optional<std::uint64_t> number = message.varint(known.number);
    if (number && *number < known.values.size() && !known.values[*number].empty()) {
      values.emplace_back().text = known.values[*number];
    }
    return values;
  }
  for (const std::string_view bytes : message.texts(known.number)) {
    // A message that is not repeated may come in several pieces, which are merged.
    Option& value = known.is_repeated || values.empty() ? values.emplace_back() : values.back();
    value.kind = known.members ? Option::Kind::aggregate : Option::Kind::string;
    if (!known.members) {
      value.text = bytes;
    } else if (!read_options(bytes, *known.members, value.parts)) {
      return std::nullopt;
    }
  }
  return values;
}

// The name may go on with a member, as in `(confluent.field_meta).doc`.
const KnownOption* find_known(OptionScope scope, std::string_view name) {
  for (const KnownOption& known : kKnownOptions) {
    if (known.scope != scope || !name.starts_with(known.name)) continue;
    if (name.size() == known.name.size() || (known.members && name[known.name.size()] == '.')) return &known;
  }
  return nullptr;
}

void write_option(WireWriter& out, OptionScope scope, std::string_view name, const Option& value) {
  const KnownOption* known = find_known(scope, name);
  if (known == nullptr) return;
  if (name.size() > known->name.size()) {
    out.message(known->number,
                [&] { write_option(out, *known->members, name.substr(known->name.size() + 1), value); });
  } else if (value.kind == Option::Kind::list) {
    for (const Option& element : value.parts) write_option(out, scope, name, element);
  } else if (known->members) {
    out.message(known->number, [&] {
      for (const Option& member : value.parts) write_option(out, *known->members, member.name, member);
    });
  } else if (known->values.empty()) {
    out.text(known->number, value.text);
  } else if (const auto found = std::find(known->values.begin(), known->values.end(), value.text);
             found != known->values.end()) {
    out.varint(known->number, found - known->values.begin());
  }
}

}  // namespace

bool read_options(std::string_view bytes, OptionScope scope, Options& options) {
  const std::optional<WireMessage> message = WireMessage::read(bytes);
  if (!message) return false;
  for (const KnownOption& known : kKnownOptions) {
    if (known.scope != scope) continue;
    std::optional<Options> values = read_values(*message, known);
    if (!values) return false;
    if (values->empty()) continue;
    Option& option = options.emplace_back();
    if (known.is_repeated) {
      option.kind = Option::Kind::list;
      option.parts = std::move(*values);
    } else {
      option = std::move(values->front());
    }
    option.name = known.name;
  }
  return true;
}

void write_options(WireWriter& out, std::uint32_t number, OptionScope scope, const Options& options) {
  const auto is_known = [scope](const Option& option) { return find_known(scope, option.name) != nullptr; };
  if (std::none_of(options.begin(), options.end(), is_known)) return;
  out.message(number, [&] {
    for (const Option& option : options) write_option(out, scope, option.name, option);
  });
}

}  // namespace wt::registry::proto
