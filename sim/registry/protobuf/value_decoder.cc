// Reads Protobuf's binary format and writes JSON.
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/formats/text/calendar.h"
#include "sim/registry/protobuf/values.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::proto {
namespace {

// Each field on the wire counts as so much output, because it takes memory and may write nothing.
constexpr std::size_t kOccurrence_bytes = 4;

// All occurrences of one field. Of a scalar that is not repeated the last one counts, and messages are
// merged.
using Occurrences = std::span<const WireField>;

// One level of a message.
struct Content {
  std::map<std::size_t, std::vector<WireField>> known;  // The keys are positions in the layout.
  std::string unknown;

  Occurrences of(std::size_t position) const {
    const auto found = known.find(position);
    return found == known.end() ? Occurrences() : found->second;
  }
  std::uint64_t bits_of(std::size_t position) const {
    return of(position).empty() ? 0 : of(position).back().bits;
  }
};

bool has_wire_type(const FieldLayout& field, WireType type) {
  if (type == wire_type_of(field.type)) return true;
  // A descriptor's groups are known as fields of messages.
  if (type == WireType::group_start) return field.type == FieldType::message;
  return type == WireType::delimited && field.label == Label::repeated && is_packable(field.type);
}

std::string number_json(const FieldLayout& field, std::uint64_t bits) {
  const auto low_bits = static_cast<std::uint32_t>(bits);
  switch (field.type) {
    case FieldType::float64:
      return floating_json(bits, 8);
    case FieldType::float32:
      return floating_json(bits, 4);
    case FieldType::boolean:
      return bits != 0 ? "true" : "false";
    case FieldType::uint64:
    case FieldType::fixed64:
      return std::to_string(bits);
    case FieldType::uint32:
    case FieldType::fixed32:
      return std::to_string(low_bits);
    case FieldType::int64:
    case FieldType::sfixed64:
      return std::to_string(static_cast<std::int64_t>(bits));
    case FieldType::sint64:
      return std::to_string(from_zigzag(bits));
    case FieldType::sint32:
      return std::to_string(from_zigzag(low_bits));
    default:
      break;
  }
  const auto number = static_cast<std::int32_t>(low_bits);
  if (field.enumeration == nullptr) return std::to_string(number);
  const auto name = field.enumeration->names.find(number);
  return name == field.enumeration->names.end() ? std::to_string(number) : quote_json(name->second);
}

// Returns nothing for a time that is invalid or has unknown fields. It is then shown as an object.
std::optional<std::string> time_text(JsonForm form, const Content& content) {
  const auto seconds = static_cast<std::int64_t>(content.bits_of(0));
  const std::int64_t nanos = static_cast<std::int32_t>(content.bits_of(1));
  if (!content.unknown.empty()) return std::nullopt;
  if (form == JsonForm::timestamp) {
    if (!fits_form({seconds, nanos}, TimeForm::instant)) return std::nullopt;
    return moment_text({seconds, nanos}, TimeForm::instant, exact_digits(nanos));
  }
  const std::int64_t sign = seconds < 0 || nanos < 0 ? -1 : 1;
  if (seconds < -kMaxDuration_s || seconds > kMaxDuration_s || sign * seconds < 0 ||
      !fits_form({0, sign * nanos}, TimeForm::time))
    return std::nullopt;
  return (sign < 0 ? "-" : "") + std::to_string(sign * seconds) +
         fraction_text(sign * nanos, exact_digits(nanos)) + "s";
}

class MessageDecoder {
 public:
  explicit MessageDecoder(std::string_view data) : data_(data), walk_(decoding_limit_bytes(data.size())) {}

  StatusOr<std::string> run(const MessageLayout& message) && {
    const WireField whole{1, WireType::delimited, 0, data_};
    read_message(message, {&whole, 1});
    return std::move(walk_).result();
  }

 private:
  Content open(const MessageLayout& message, Occurrences parts) {
    Content content;
    std::map<std::size_t, std::size_t> set_in_oneof;
    for (const WireField& part : parts) {
      for (std::string_view rest = part.bytes; !rest.empty() && walk_.spend(kOccurrence_bytes);) {
        const std::string_view start = rest;
        const std::optional<WireField> field = take_field(rest);
        if (!field) {
          walk_.fail("the data ends early or is malformed");
          break;
        }
        const auto found = message.by_number.find(field->number);
        if (found == message.by_number.end() || !has_wire_type(message.fields[found->second], field->type)) {
          content.unknown += start.substr(0, start.size() - rest.size());
          continue;
        }
        if (const std::optional<std::size_t> oneof = message.fields[found->second].oneof) {
          std::size_t& set = set_in_oneof.try_emplace(*oneof, found->second).first->second;
          if (set != found->second) content.known.erase(std::exchange(set, found->second));
        }
        content.known[found->second].push_back(*field);
      }
    }
    return content;
  }

  void read_message(const MessageLayout& message, Occurrences parts) {
    const Content content = open(message, parts);
    if (!walk_.spend(message.fields.size())) return;
    if (message.form == JsonForm::only_field) return read_field(message.fields.front(), content.of(0));
    if (message.form == JsonForm::any_value) {
      const std::size_t kind = content.known.empty() ? 0 : content.known.begin()->first;
      return kind == 0 ? walk_.put("null") : read_single(message.fields[kind], content.of(kind));
    }
    if (message.form == JsonForm::timestamp || message.form == JsonForm::duration) {
      if (const std::optional<std::string> text = time_text(message.form, content))
        return walk_.put_string(*text);
    }
    read_object(message, content);
  }

  void read_object(const MessageLayout& message, const Content& content) {
    walk_.put("{");
    for (std::size_t position = 0; position < message.fields.size() && walk_.ok(); ++position) {
      const FieldLayout& field = message.fields[position];
      const Occurrences occurrences = content.of(position);
      if (occurrences.empty() && (field.label == Label::optional || field.label == Label::required)) continue;
      walk_.begin_member(field.name);
      const ValueWalk::Step step(walk_, field.name);
      read_field(field, occurrences);
    }
    if (!content.unknown.empty()) {
      walk_.begin_member(kUnknownFields);
      walk_.put(base64_json(content.unknown));
    }
    walk_.put("}");
  }

  void read_field(const FieldLayout& field, Occurrences occurrences) {
    if (field.is_map) return read_map(*field.message, occurrences);
    return field.label == Label::repeated ? read_list(field, occurrences) : read_single(field, occurrences);
  }

  void read_single(const FieldLayout& field, Occurrences occurrences) {
    if (!walk_.ok()) return;
    if (field.message != nullptr) return read_message(*field.message, occurrences);
    const WireField last = occurrences.empty() ? WireField() : occurrences.back();
    if (field.type == FieldType::string) return walk_.put_string(last.bytes);
    walk_.put(field.type == FieldType::bytes ? base64_json(last.bytes) : number_json(field, last.bits));
  }

  void read_list(const FieldLayout& field, Occurrences occurrences) {
    std::size_t index = 0;
    const auto read_item = [&](const WireField& item) {
      walk_.begin_item();
      const ValueWalk::Step step(walk_, index++);
      read_single(field, {&item, 1});
    };
    walk_.put("[");
    for (const WireField& occurrence : occurrences) {
      if (occurrence.type != WireType::delimited || !is_packable(field.type)) {
        read_item(occurrence);
        continue;
      }
      for (std::string_view rest = occurrence.bytes; !rest.empty() && walk_.ok();) {
        const std::optional<std::uint64_t> bits = take_number(rest, wire_type_of(field.type));
        if (!bits) return walk_.fail("the packed numbers end early or are malformed");
        read_item({occurrence.number, wire_type_of(field.type), *bits, {}});
      }
    }
    walk_.put("]");
  }

  // The keys are sorted, because serializers write them in any order. The last entry of a key counts.
  void read_map(const MessageLayout& entry, Occurrences occurrences) {
    const FieldLayout& key = entry.fields[0];
    std::map<std::string, const WireField*> entries;
    for (const WireField& occurrence : occurrences) {
      const Content content = open(entry, {&occurrence, 1});
      const WireField given = content.of(0).empty() ? WireField() : content.of(0).back();
      entries[key.type == FieldType::string ? std::string(given.bytes) : number_json(key, given.bits)] =
          &occurrence;
    }
    walk_.put("{");
    for (const auto& [name, occurrence] : entries) {
      walk_.begin_member(name);
      const ValueWalk::Step step(walk_, name);
      read_single(entry.fields[1], open(entry, {occurrence, 1}).of(1));
    }
    walk_.put("}");
  }

  std::string_view data_;
  ValueWalk walk_;
};

}  // namespace

StatusOr<std::string> decode_message(const MessageLayout& message, std::string_view data) {
  return MessageDecoder(data).run(message);
}

}  // namespace wt::registry::proto
