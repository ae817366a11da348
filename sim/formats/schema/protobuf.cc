#include "sim/formats/schema/protobuf.h"

#include <bit>
#include <cassert>

#include "absl/strings/str_cat.h"
#include "sim/formats/byte_reader.h"

namespace wt::protobuf {

using schema::as;
using schema::Field;
using schema::FieldType;
using schema::Table;

namespace {

enum class WireType : std::uint8_t { varint = 0, fixed64 = 1, delimited = 2, fixed32 = 5 };

WireType wire_type(const Field& field) {
  switch (field.type) {
    case FieldType::kBool:
    case FieldType::kInt32:
    case FieldType::kInt64:
    case FieldType::kUint32:
    case FieldType::kUint64:
      return WireType::varint;
    case FieldType::kString:
    case FieldType::kBytes:
    case FieldType::kStruct:
      return WireType::delimited;
    case FieldType::kInt8:
    case FieldType::kInt16:
    case FieldType::kUint16:
    case FieldType::kFloat64:
    case FieldType::kUuid:
    case FieldType::kRecords:
      break;
  }
  assert(false && "no message of Pulsar's has such a field");
  return WireType::varint;
}

std::uint64_t key_of(const Field& field) {
  return static_cast<std::uint64_t>(field.tag) << 3 | static_cast<std::uint64_t>(wire_type(field));
}

std::uint64_t number_of(const Field& field, const void* value) {
  switch (field.type) {
    case FieldType::kBool:
      return as<bool>(value) ? 1 : 0;
    case FieldType::kInt32:  // negative numbers take ten bytes
      return static_cast<std::uint64_t>(static_cast<std::int32_t>(schema::load_32(value)));
    case FieldType::kUint32:
      return schema::load_32(value);
    default:
      return as<std::uint64_t>(value);
  }
}

bool is_written(const Table& table, const Field& field, const void* object) {
  if (!field.is_tagged(0)) return true;
  const void* value = schema::value_of(field, object);
  if (value == nullptr) return false;
  if (field.is_always_written) return true;
  const void* usual = schema::value_of(field, table.defaults());
  if (usual == nullptr) return true;
  if (field.number_bytes != 0) return number_of(field, value) != number_of(field, usual);
  return !schema::is_default(table, field, object);
}

void store_number(const Field& field, void* value, std::uint64_t number) {
  switch (field.type) {
    case FieldType::kBool:
      as<bool>(value) = number != 0;
      return;
    case FieldType::kInt32:
    case FieldType::kUint32:
      return schema::store_32(value, static_cast<std::uint32_t>(number));
    default:
      as<std::uint64_t>(value) = number;
  }
}

// Of a delimited value, without its length.
std::size_t content_size(const Field& field, const void* value) {
  if (field.type == FieldType::kString) return as<std::string>(value).size();
  if (field.type == FieldType::kBytes) return as<Slice>(value).size();
  return encoded_size(*field.element, value);
}

std::size_t value_size(const Field& field, const void* value) {
  if (wire_type(field) == WireType::varint) return varint_size(number_of(field, value));
  const std::size_t size_bytes = content_size(field, value);
  return varint_size(size_bytes) + size_bytes;
}

void put_value(ByteWriter& out, const Field& field, const void* value) {
  if (wire_type(field) == WireType::varint) return put_varint(out, number_of(field, value));
  if (field.type == FieldType::kStruct) return encode_delimited(out, *field.element, value);
  put_varint(out, content_size(field, value));
  if (field.type == FieldType::kString) return out.text(as<std::string>(value));
  out.bytes(as<Slice>(value).bytes());
}

// Calls visit(value) for the field's value, each element of an array, nothing for an absent one.
template <class Visit>
void for_each_value(const Field& field, const void* object, Visit&& visit) {
  const void* value = schema::value_of(field, object);
  if (value == nullptr) return;
  if (field.array == nullptr) return visit(value);
  const schema::Elements elements = schema::elements_of(field, value);
  for (std::size_t i = 0; i < elements.count; ++i) visit(elements[i]);
}

class Decoder {
 public:
  Decoder(const Table& table, const Slice& bytes) : table_(table), bytes_(bytes), in_(bytes.bytes()) {}

  absl::Status run(void* object) {
    while (in_.remaining() != 0) {
      const std::uint64_t key = varint();
      const std::uint64_t number = key >> 3;
      if (!in_.ok() || number == 0 || number >> 29 != 0) return fail(nullptr, "no field begins here");
      const Field* field = find(number);
      absl::Status status = field != nullptr ? get_field(*field, object, static_cast<WireType>(key & 7))
                                             : keep_unknown(object, static_cast<std::uint32_t>(key));
      if (!status.ok()) return status;
    }
    return check_required();
  }

 private:
  [[gnu::cold]] absl::Status fail(const Field* field, absl::string_view what) const {
    return absl::InvalidArgumentError(absl::StrCat(table_.name, field != nullptr ? "." : "",
                                                   field != nullptr ? field->name : "", ": ", what));
  }

  std::uint64_t varint() {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      const std::uint8_t byte = in_.u8();
      if (shift < 64) value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
      if (byte < 0x80) return value;
    }
    in_.fail();
    return 0;
  }
  // The next delimited value.
  Slice delimited() {
    const std::uint64_t size_bytes = varint();
    const std::size_t at = in_.position();
    if (size_bytes > in_.remaining()) {
      in_.fail();
      return {};
    }
    in_.take(static_cast<std::size_t>(size_bytes));
    return bytes_.sub(at, static_cast<std::size_t>(size_bytes));
  }

  // Senders write fields in the order of their numbers, which is the order of the table.
  const Field* find(std::uint64_t number) {
    for (std::size_t tried = 0; tried < table_.field_count; ++tried, ++next_) {
      if (next_ >= table_.field_count) next_ = 0;
      if (static_cast<std::uint64_t>(table_.fields[next_].tag) == number) return &table_.fields[next_];
    }
    return nullptr;
  }

  absl::Status keep_unknown(void* object, std::uint32_t key) {
    const std::size_t at = in_.position();
    switch (static_cast<WireType>(key & 7)) {
      case WireType::varint:
        varint();
        break;
      case WireType::fixed64:
        in_.take(8);
        break;
      case WireType::delimited:
        delimited();
        break;
      case WireType::fixed32:
        in_.take(4);
        break;
      default:
        return fail(nullptr, "unknown wire type");
    }
    if (!in_.ok()) return fail(nullptr, "ends inside an unknown field");
    schema::unknown_tags_of(table_, object).push_back({key, bytes_.sub(at, in_.position() - at)});
    return absl::OkStatus();
  }

  absl::Status get_field(const Field& field, void* object, WireType type) {
    const bool packed =
        field.array != nullptr && type == WireType::delimited && wire_type(field) != WireType::delimited;
    if (type != wire_type(field) && !packed) {
      return keep_unknown(object,
                          static_cast<std::uint32_t>(field.tag) << 3 | static_cast<std::uint32_t>(type));
    }
    if (!field.is_tagged(0)) seen_ |= std::uint64_t{1} << next_;
    void* value = schema::member_of(field, object);
    if (field.optional != nullptr) {
      void* present = field.optional->get(value);
      value = present != nullptr ? present : field.optional->emplace(value);
    }
    if (packed) return get_packed(field, value);
    return get_value(field, field.array != nullptr ? append_element(field, value) : value);
  }

  static void* append_element(const Field& field, void* array) {
    const std::size_t count = field.array->size(array);
    field.array->resize(array, count + 1);
    return static_cast<std::uint8_t*>(field.array->data(array)) + count * field.array->stride_bytes;
  }

  absl::Status get_packed(const Field& field, void* array) {
    const std::uint64_t size_bytes = varint();
    if (!in_.ok() || size_bytes > in_.remaining()) return fail(&field, "longer than its message");
    const std::size_t end = in_.position() + static_cast<std::size_t>(size_bytes);
    while (in_.position() < end) {
      absl::Status status = get_value(field, append_element(field, array));
      if (!status.ok()) return status;
    }
    return in_.position() == end ? absl::OkStatus() : fail(&field, "a packed number ends outside");
  }

  absl::Status get_value(const Field& field, void* value) {
    if (wire_type(field) == WireType::varint) {
      store_number(field, value, varint());
    } else {
      const Slice content = delimited();
      if (in_.ok() && field.type == FieldType::kStruct) return decode_into(*field.element, value, content);
      if (field.type == FieldType::kString) as<std::string>(value) = content.text();
      if (field.type == FieldType::kBytes) as<Slice>(value) = content;
    }
    return in_.ok() ? absl::OkStatus() : fail(&field, "longer than its message");
  }

  absl::Status check_required() const {
    for (std::size_t i = 0; i < table_.field_count; ++i) {
      const Field& field = table_.fields[i];
      if (!field.is_tagged(0) && (seen_ >> i & 1) == 0) return fail(&field, "required, but missing");
    }
    return absl::OkStatus();
  }

  const Table& table_;
  const Slice& bytes_;
  ByteReader in_;
  std::size_t next_ = 0;    // where find() begins, then what it found
  std::uint64_t seen_ = 0;  // required fields, by index
};

}  // namespace

std::size_t varint_size(std::uint64_t value) {
  return (static_cast<std::size_t>(std::bit_width(value | 1)) + 6) / 7;
}

[[gnu::flatten]] void put_varint(ByteWriter& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.u8(static_cast<std::uint8_t>(value | 0x80));
  out.u8(static_cast<std::uint8_t>(value));
}

std::size_t encoded_size(const Table& table, const void* object) {
  std::size_t size_bytes = 0;
  for (const Field& field : table.all()) {
    if (!is_written(table, field, object)) continue;
    const std::size_t key_bytes = varint_size(key_of(field));
    for_each_value(field, object,
                   [&](const void* value) { size_bytes += key_bytes + value_size(field, value); });
  }
  for (const schema::UnknownTag& unknown : schema::unknown_tags_of(table, object)) {
    size_bytes += varint_size(unknown.tag) + unknown.bytes.size();
  }
  return size_bytes;
}

void encode_into(ByteWriter& out, const Table& table, const void* object) {
  for (const Field& field : table.all()) {
    if (!is_written(table, field, object)) continue;
    for_each_value(field, object, [&](const void* value) {
      put_varint(out, key_of(field));
      put_value(out, field, value);
    });
  }
  for (const schema::UnknownTag& unknown : schema::unknown_tags_of(table, object)) {
    put_varint(out, unknown.tag);
    out.bytes(unknown.bytes.bytes());
  }
}

void encode_delimited(ByteWriter& out, const Table& table, const void* object) {
  const std::size_t at = out.size();
  out.u8(0);
  encode_into(out, table, object);
  out.patch_varint(at, out.size() - at - 1);
}

absl::Status decode_into(const Table& table, void* object, const Slice& bytes) {
  assert(table.field_count <= 64);
  return Decoder(table, bytes).run(object);
}

}  // namespace wt::protobuf
