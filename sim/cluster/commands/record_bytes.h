// The keys, values and headers of records as JSON can hold them: text if they are UTF-8, and else base64.
#pragma once

#include <optional>
#include <string>

#include "absl/strings/escaping.h"
#include "sim/cluster/commands/command.h"
#include "sim/formats/murmur2.h"

namespace wt::cluster::commands {

struct GivenHeader {
  std::string name;
  std::optional<Nullable<Loose>> value;
  std::optional<std::string> value_base64;

  void describe(Table& table) {
    table.name("NewHeader");
    table.field("name", name, "The name.").required();
    table.field("value", value, "The value, which is stored like a record's. Without it, the value is null.");
    table.field("value_base64", value_base64, "The value as bytes, in base64.");
  }
};

struct StoredHeader {
  std::string name;
  std::optional<Nullable<std::string>> value;
  std::optional<std::string> value_base64;

  void describe(Table& table) {
    table.name("StoredHeader");
    table.field("name", name, "The name.");
    table.field("value", value, "The value, if it is UTF-8 or null.");
    table.field("value_base64", value_base64, "Any other value, in base64.");
  }
};

// The key chooses as in Kafka's Java producer, and records without one take turns.
inline std::int32_t default_partition(const std::optional<std::string>& key, std::size_t turn,
                                      std::int32_t partitions) {
  const std::size_t number = key ? formats::murmur2(*key) & 0x7FFFFFFF : turn;
  return static_cast<std::int32_t>(number % static_cast<std::size_t>(partitions));
}

// Returns the bytes of a key or a value, and nothing for null.
inline StatusOr<std::optional<std::string>> record_bytes(const std::string& name,
                                                         const std::optional<Nullable<Loose>>& text,
                                                         const std::optional<std::string>& base64) {
  const bool has_text = text && text->value;
  if (!base64) return has_text ? std::optional(text->value->text()) : std::nullopt;
  if (has_text)
    return make_status(StatusCode::kInvalidArgument,
                       "The fields '" + name + "' and '" + name + "_base64' exclude each other.");
  std::string bytes;
  if (!absl::Base64Unescape(*base64, &bytes))
    return make_status(StatusCode::kInvalidArgument, "The field '" + name + "_base64' must be in base64.");
  return std::optional(std::move(bytes));
}

}  // namespace wt::cluster::commands
