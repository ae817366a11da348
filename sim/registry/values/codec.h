// Converts between the data of a record and JSON, with a schema of the registry.
//
// Records are client input. Bad data gives InvalidArgument, and data beyond a limit ResourceExhausted, each
// with a sentence that names the place in the value. docs/simulated/schemas.md describes the JSON forms.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"
#include "sim/registry/json/value.h"

namespace wt::registry {

inline constexpr std::size_t kMaxValue_bytes = std::size_t{8} << 20;
inline constexpr std::size_t kMaxValueDepth = 100;

struct DecodedValue {
  std::string json;
  std::string message;  // With Protobuf, this is the full name of the message that the data has chosen.
};

// The data is what follows the schema's id in Confluent's framing.
class Codec {
 public:
  virtual ~Codec() = default;

  virtual StatusOr<DecodedValue> decode(std::string_view data) = 0;
  // Only Protobuf uses `message`, and takes the first one of its schema if the name is empty.
  virtual StatusOr<std::string> encode(const JsonValue& value, std::string_view message) = 0;
};
using CodecPtr = std::unique_ptr<Codec>;

// Parses a JSON text within the limits of a value.
StatusOr<JsonValue> parse_value(std::string_view json);
// Returns the same JSON text without white space.
StatusOr<std::string> compact_json(std::string_view json);

}  // namespace wt::registry
