// A model of the versions of one subject of the registry, or of one Pulsar topic.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/history.h"

namespace wt::harness::scenario {

// An Avro record whose fields have primitive types or unions of them, or one of Pulsar's types without a
// definition.
struct FlatSchema {
  struct Field {
    std::string name;
    std::vector<std::string> types;
    std::string default_json;  // It is empty without a default.
    std::strong_ordering operator<=>(const Field&) const = default;
  };
  std::string type;
  std::string name{};
  std::vector<Field> fields{};
  std::string annotations{};  // Such as documentation, which need not make it another schema.
  std::strong_ordering operator<=>(const FlatSchema&) const = default;
};

// Returns nothing for any other schema, and for an invalid one.
std::optional<FlatSchema> parse_flat_schema(const std::string& type, const std::string& definition);

struct SchemaCall {
  enum class Kind : std::uint8_t { add, subscribe, find, fetch, test, remove, clear, set_level };
  Kind kind = Kind::add;
  FlatSchema schema{};
  std::int64_t version = -1;  // It counts from 0, and is -1 if neither the request nor the response has one.
  bool wants_latest = false;
  std::string level{};
  clients::Fate fate = clients::Fate::unknown;  // A refusal means incompatible or not found.
  clients::History::Moment begun = 0;
  clients::History::Moment ended = 0;
  std::string text{};
};

// Searches for an order of the calls that explains their results, in which a call without a response takes
// effect at any later time or never. Returns the first call that no order explains, null if there is none, or
// nothing if the orders are too many. An empty level is Pulsar's default.
std::optional<const SchemaCall*> find_unexplained(const std::vector<SchemaCall>& calls,
                                                  const std::string& level);

}  // namespace wt::harness::scenario
