// The schema type KEY_VALUE, which holds one schema for keys and one for values.
//
// Its data are the data of both, each behind its size. Their types and properties are among its properties.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

inline constexpr std::array<std::string_view, 2> kKeyValueParts = {"key", "value"};

std::string_view property_of(const Schema& schema, const std::string& key, std::string_view otherwise);

// Whether the key of a pair is the message's key, and no part of its payload.
inline bool is_separated(const Schema& schema) {
  return schema.type == SchemaType::key_value && property_of(schema, "kv.encoding.type", "") == "SEPARATED";
}

// Returns the schemas of the key and of the value, or InvalidArgument.
StatusOr<std::array<Schema, 2>> split_key_value(const Schema& schema);

// The admin API shows the data as {"key":…,"value":…}, with "" for a part that has no definition.
std::string key_value_to_json(const Schema& schema);
StatusOr<Slice> key_value_from_json(std::string_view json);

}  // namespace wt::pulsar
