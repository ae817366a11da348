// Reads Avro's binary encoding and writes JSON.
#include <algorithm>
#include <utility>

#include "sim/registry/avro/logical_types.h"
#include "sim/registry/avro/values.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::avro {
namespace {

// After an error, every read gives zero or no bytes.
class AvroDecoder {
 public:
  AvroDecoder(const Definition& definition, std::string_view data)
      : definition_(definition), rest_(data), walk_(decoding_limit_bytes(data.size())) {}

  StatusOr<std::string> run() && {
    read(definition_[definition_.root]);
    if (!rest_.empty())
      walk_.fail("the value ends " + std::to_string(rest_.size()) + " bytes before the data");
    return std::move(walk_).result();
  }

 private:
  template <class Value>
  Value checked(const std::optional<Value>& taken) {
    if (!taken) walk_.fail("the data ends early or is malformed");
    return walk_.ok() ? taken.value_or(Value()) : Value();
  }

  std::int64_t read_long() { return checked(take_zigzag(rest_)); }
  // A negative size becomes one that no data has.
  std::string_view read_bytes(std::int64_t size_bytes) {
    return checked(take_bytes(rest_, static_cast<std::uint64_t>(size_bytes)));
  }

  std::optional<std::size_t> read_index(std::size_t count, const std::string& owner) {
    const std::int64_t index = read_long();
    if (index >= 0 && std::cmp_less(index, count)) return static_cast<std::size_t>(index);
    walk_.fail(owner + " with the index " + std::to_string(index));
    return std::nullopt;
  }

  void read(const Type& type) {
    if (!walk_.ok()) return;
    switch (type.kind) {
      case Kind::null:
        return walk_.put("null");
      case Kind::boolean:
        return read_boolean();
      case Kind::int32:
      case Kind::int64:
        return read_integer(type);
      case Kind::float32:
        return walk_.put(floating_json(checked(take_little_endian(rest_, 4)), 4));
      case Kind::float64:
        return walk_.put(floating_json(checked(take_little_endian(rest_, 8)), 8));
      case Kind::bytes:
        return put_binary(type, read_bytes(read_long()));
      case Kind::fixed:
        return put_binary(type, read_bytes(type.size_bytes));
      case Kind::string:
        return walk_.put_string(read_bytes(read_long()));
      case Kind::record:
        return read_record(type);
      case Kind::array:
      case Kind::map:
        return read_blocks(type);
      case Kind::enumeration:
        if (const auto index = read_index(type.symbols.size(), "the enum has no symbol"))
          walk_.put_string(type.symbols[*index]);
        return;
      case Kind::union_of:
        if (const auto index = read_index(type.children.size(), "the union has no branch"))
          read_branch(type, *index);
        return;
    }
  }

  // The branch is named, as in Avro's own JSON encoding, if writing the bare value would take another.
  void read_branch(const Type& type, std::size_t index) {
    const Type& branch = definition_[type.children[index]];
    const std::size_t start = walk_.output().size();
    read(branch);
    if (branch.kind == Kind::null || !walk_.spend(type.children.size())) return;
    const std::string_view json = std::string_view(walk_.output()).substr(start);
    // Most unions only make a value optional, and are spared the trial.
    const auto is_rival = [&](TypeId id) {
      const Type& other = definition_[id];
      return (&other != &branch && other.kind != Kind::null) ||
             (json.starts_with("{\"") && json.substr(2).starts_with(other.branch_name()));
    };
    if (std::ranges::none_of(type.children, is_rival) || takes_branch(definition_, type, json, index)) return;
    const std::string name = "{" + quote_json(branch.branch_name()) + ":";
    if (walk_.spend(name.size())) walk_.output().insert(start, name);
    walk_.put("}");
  }

  void read_boolean() {
    const std::uint64_t byte = checked(take_little_endian(rest_, 1));
    if (byte > 1) walk_.fail("the byte " + std::to_string(byte) + " is not a boolean");
    walk_.put(byte == 1 ? "true" : "false");
  }

  void read_integer(const Type& type) {
    const std::int64_t number = read_long();
    if (type.kind == Kind::int32 && !std::in_range<std::int32_t>(number))
      return walk_.fail(std::to_string(number) + " is not an int");
    const TimeType* const time = time_type_of(type);
    const std::optional<std::string> text = time == nullptr ? std::nullopt : time->text_of(number);
    walk_.put(text ? quote_json(*text) : std::to_string(number));
  }

  void put_binary(const Type& type, std::string_view bytes) {
    const std::optional<DecimalType> decimal = decimal_type_of(type);
    if (!decimal) return walk_.put(base64_json(bytes));
    if (bytes.size() > kMaxDecimal_bytes)
      return walk_.give_up("the decimal has more than " + std::to_string(kMaxDecimal_bytes) + " bytes");
    walk_.put_string(decimal->text_of(bytes));
  }

  void read_member(std::string_view name, TypeId type) {
    walk_.begin_member(name);
    const ValueWalk::Step step(walk_, name);
    read(definition_[type]);
  }

  void read_record(const Type& type) {
    walk_.put("{");
    for (const Field& field : type.fields) {
      if (walk_.ok()) read_member(field.name, field.type);
    }
    walk_.put("}");
  }

  // A negative count is followed by the size of its block, which only a reader that skips needs.
  std::uint64_t read_block_count() {
    const std::int64_t count = read_long();
    if (count >= 0) return static_cast<std::uint64_t>(count);
    read_long();
    return 0 - static_cast<std::uint64_t>(count);
  }

  // Items without bytes could make a count last for ever. Each writes some JSON, so the limit ends the loop.
  void read_blocks(const Type& type) {
    const bool is_map = type.kind == Kind::map;
    walk_.put(is_map ? "{" : "[");
    std::size_t index = 0;
    while (std::uint64_t count = read_block_count()) {
      for (; count > 0 && walk_.ok(); --count) {
        if (is_map) {
          read_member(read_bytes(read_long()), type.children.front());
        } else {
          walk_.begin_item();
          const ValueWalk::Step step(walk_, index++);
          read(definition_[type.children.front()]);
        }
      }
    }
    walk_.put(is_map ? "}" : "]");
  }

  const Definition& definition_;
  std::string_view rest_;
  ValueWalk walk_;
};

}  // namespace

StatusOr<std::string> decode_value(const Definition& definition, std::string_view data) {
  return AvroDecoder(definition, data).run();
}

}  // namespace wt::registry::avro
