// Reads JSON and writes Avro's binary encoding.
#include <algorithm>
#include <utility>
#include <vector>

#include "sim/registry/avro/logical_types.h"
#include "sim/registry/avro/values.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::avro {
namespace {

// Each value counts as so much output, because it may write nothing.
constexpr std::size_t kVisit_bytes = 2;

// A default follows Avro's specification: it knows no logical types, and its bytes are characters.
enum class Notation : std::uint8_t { record_value, field_default };

std::optional<std::string> latin1_bytes(const JsonValue& value) {
  if (!value.is_string()) return std::nullopt;
  std::string bytes;
  const std::string& text = value.text();
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto first = static_cast<std::uint8_t>(text[at]);
    if (first > 0xC3) return std::nullopt;
    bytes += static_cast<char>(first < 0x80 ? first : first << 6 | (text[++at] & 0x3F));
  }
  return bytes;
}

// Tells whether the type takes some JSON values of this kind.
bool takes_kind_of(const Type& type, const JsonValue& value) {
  switch (type.kind) {
    case Kind::null:
      return value.is_null();
    case Kind::boolean:
      return value.is_boolean();
    case Kind::int32:
    case Kind::int64:
      return value.is_number() || (value.is_string() && time_type_of(type) != nullptr);
    case Kind::float32:
    case Kind::float64:
      return value.is_number() || (value.is_string() && floating_bits(value, 8));
    case Kind::bytes:
    case Kind::fixed:
      return value.is_string() || (value.is_number() && decimal_type_of(type));
    case Kind::string:
    case Kind::enumeration:
      return value.is_string();
    case Kind::array:
      return value.is_array();
    case Kind::record:
    case Kind::map:
      return value.is_object();
    case Kind::union_of:
      break;
  }
  return true;
}

// Of the branches that fit, a union takes one with the lowest rank. The others would round the value, or take
// a word for base64, or take 1.0 for an integer.
int rank_of_branch(const Type& type, const JsonValue& value) {
  if (type.kind == Kind::int32 || type.kind == Kind::int64)
    return value.is_number() && !value.is_integer() ? 3 : 0;
  if (type.kind == Kind::float64) return 1;
  return type.kind == Kind::float32 || type.kind == Kind::bytes || type.kind == Kind::fixed ? 2 : 0;
}

class AvroEncoder {
 public:
  explicit AvroEncoder(const Definition& definition, std::size_t limit_bytes = kMaxValue_bytes)
      : definition_(definition), walk_(limit_bytes) {}

  StatusOr<std::string> run(const JsonValue& value) && {
    write(definition_.root, value);
    return std::move(walk_).result();
  }

  // The value was decoded from that branch, so only the choices before it have to be tried.
  bool reaches_branch(const Type& type, const JsonValue& value, std::size_t branch) && {
    for (const Choice& choice : choices_for(type, value)) {
      if (choice.branch == branch && choice.value == &value) return true;
      write(type.children[choice.branch], *choice.value);
      if (walk_.ok()) return false;
      walk_.recover();
      if (!walk_.ok()) return false;
    }
    return false;
  }

 private:
  void put_long(std::int64_t number) { walk_.put(zigzag_bytes(number)); }
  void put_sized(std::string_view bytes) {
    put_long(std::ssize(bytes));
    walk_.put(bytes);
  }
  void reject(TypeId id, const JsonValue& value) {
    const TimeType* const time = time_type_of(definition_[id]);
    walk_.reject(value,
                 "of the type " + (time == nullptr ? describe(definition_, id) : std::string(time->name)));
  }

  void write(TypeId id, const JsonValue& value) {
    const Type& type = definition_[id];
    if (!walk_.spend(kVisit_bytes)) return;
    if (!takes_kind_of(type, value)) return reject(id, value);
    switch (type.kind) {
      case Kind::null:
        return;
      case Kind::boolean:
        return walk_.put(little_endian_bytes(value.is_true() ? 1 : 0, 1));
      case Kind::int32:
      case Kind::int64:
        return write_integer(id, value);
      case Kind::float32:
      case Kind::float64:
        return write_floating(id, value);
      case Kind::bytes:
      case Kind::fixed:
        return write_binary(type, value);
      case Kind::string:
        return put_sized(value.text());
      case Kind::enumeration:
        return write_symbol(type, value);
      case Kind::record:
        return write_record(type, value);
      case Kind::array:
      case Kind::map:
        return write_block(type, value);
      case Kind::union_of:
        return write_union(id, value);
    }
  }

  void write_integer(TypeId id, const JsonValue& value) {
    const Type& type = definition_[id];
    const std::optional<std::int64_t> number =
        value.is_string() ? time_type_of(type)->number_of(value.text()) : value.to_decimal()->to_int64();
    if (!number || (type.kind == Kind::int32 && !std::in_range<std::int32_t>(*number)))
      return reject(id, value);
    put_long(*number);
  }

  void write_floating(TypeId id, const JsonValue& value) {
    const std::size_t size_bytes = definition_[id].kind == Kind::float32 ? 4 : 8;
    const std::optional<std::uint64_t> bits = floating_bits(value, size_bytes);
    if (!bits) return reject(id, value);
    walk_.put(little_endian_bytes(*bits, size_bytes));
  }

  std::optional<std::string> bytes_of(const Type& type, const JsonValue& value) {
    if (!walk_.spend(value.text().size())) return std::nullopt;
    const bool is_default = notation_ == Notation::field_default;
    const std::optional<DecimalType> decimal = is_default ? std::nullopt : decimal_type_of(type);
    if (!decimal) {
      std::optional<std::string> bytes = is_default ? latin1_bytes(value) : base64_bytes(value);
      if (!bytes) walk_.reject(value, is_default ? "a valid default for bytes" : "bytes in base64");
      return bytes;
    }
    std::optional<std::string> bytes = decimal->bytes_of(value.text());
    if (!bytes) {
      walk_.reject(value, "a decimal with the precision " + std::to_string(decimal->precision) +
                              " and the scale " + std::to_string(decimal->scale));
    } else if (std::cmp_less_equal(type.size_bytes, kMaxDecimal_bytes) &&
               std::ssize(*bytes) < type.size_bytes) {
      const char sign = static_cast<std::uint8_t>(bytes->front()) < 0x80 ? '\0' : '\xFF';
      bytes->insert(0, static_cast<std::size_t>(type.size_bytes) - bytes->size(), sign);
    }
    return bytes;
  }

  void write_binary(const Type& type, const JsonValue& value) {
    const std::optional<std::string> bytes = bytes_of(type, value);
    if (!bytes) return;
    if (type.kind == Kind::bytes) return put_sized(*bytes);
    if (std::ssize(*bytes) != type.size_bytes)
      walk_.reject(value, std::to_string(type.size_bytes) + " bytes long");
    walk_.put(*bytes);
  }

  void write_symbol(const Type& type, const JsonValue& value) {
    const auto found = type.positions.find(value.text());
    if (found == type.positions.end()) return walk_.reject(value, "a symbol of the enum " + type.name.full());
    put_long(static_cast<std::int64_t>(found->second));
  }

  void write_record(const Type& type, const JsonValue& value) {
    for (const JsonMember& member : value.members()) {
      if (!walk_.spend(kVisit_bytes)) return;
      if (notation_ == Notation::record_value && type.find_field(member.key) == nullptr)
        return walk_.fail("the record " + type.name.full() + " has no field " + quoted_excerpt(member.key));
    }
    for (const Field& field : type.fields) {
      if (!walk_.ok()) return;
      const JsonValue* const given = value.find(field.name);
      if (given == nullptr && !field.default_value)
        return walk_.fail("the field " + quoted_excerpt(field.name) + " is missing and has no default");
      const ValueWalk::Step step(walk_, field.name);
      const Notation outer = std::exchange(notation_, given == nullptr ? Notation::field_default : notation_);
      write(field.type, given == nullptr ? *field.default_value : *given);
      notation_ = outer;
    }
  }

  void write_block(const Type& type, const JsonValue& value) {
    if (const std::int64_t count = std::ssize(value.items()) + std::ssize(value.members()); count > 0)
      put_long(count);
    for (std::size_t index = 0; index < value.items().size() && walk_.ok(); ++index) {
      const ValueWalk::Step step(walk_, index);
      write(type.children.front(), value.items()[index]);
    }
    for (const JsonMember& member : value.members()) {
      if (!walk_.ok()) return;
      put_sized(member.key);
      const ValueWalk::Step step(walk_, member.key);
      write(type.children.front(), member.value);
    }
    put_long(0);
  }

  struct Choice {
    std::size_t branch;
    const JsonValue* value;
    int rank;
  };

  // A value stands for itself, or names its branch as in Avro's own JSON encoding: {"string": "a"}.
  std::vector<Choice> choices_for(const Type& type, const JsonValue& value) const {
    // A name comes first, or a branch beside a map could not be chosen at all.
    constexpr int kRankOfNamed = -1;
    const bool is_default = notation_ == Notation::field_default;
    const JsonMember* const named =
        !is_default && value.members().size() == 1 ? value.members().data() : nullptr;
    std::vector<Choice> choices;
    for (std::size_t index = 0; index < type.children.size(); ++index) {
      const Type& branch = definition_[type.children[index]];
      if (takes_kind_of(branch, value))
        choices.push_back({index, &value, is_default ? 0 : rank_of_branch(branch, value)});
      if (named != nullptr && named->key == branch.branch_name())
        choices.push_back({index, &named->value, kRankOfNamed});
    }
    std::ranges::stable_sort(choices, {}, &Choice::rank);
    return choices;
  }

  void write_union(TypeId id, const JsonValue& value) {
    const Type& type = definition_[id];
    if (!walk_.spend(type.children.size())) return;
    const std::vector<Choice> choices = choices_for(type, value);
    const std::size_t start = walk_.output().size();
    for (const Choice& choice : choices) {
      put_long(static_cast<std::int64_t>(choice.branch));
      write(type.children[choice.branch], *choice.value);
      if (walk_.ok() || choices.size() == 1) return;
      walk_.recover();
      walk_.output().resize(start);
    }
    // The error of the only choice, or of the one that the value names, says more than that none fits.
    if (!choices.empty() && choices.front().value != &value)
      return write(type.children[choices.front().branch], *choices.front().value);
    reject(id, value);
  }

  const Definition& definition_;
  Notation notation_ = Notation::record_value;
  ValueWalk walk_;
};

}  // namespace

bool takes_branch(const Definition& definition, const Type& union_type, std::string_view json,
                  std::size_t branch) {
  constexpr std::size_t kTrial_bytes = 512;
  constexpr std::size_t kMostExpansion = 16;
  const StatusOr<JsonValue> value = parse_value(json);
  const std::size_t limit_bytes = kTrial_bytes * union_type.children.size() + kMostExpansion * json.size();
  return value.ok() && AvroEncoder(definition, limit_bytes).reaches_branch(union_type, *value, branch);
}

StatusOr<std::string> encode_value(const Definition& definition, const JsonValue& value) {
  return AvroEncoder(definition).run(value);
}

}  // namespace wt::registry::avro
