// Whose rules Pulsar's schemas follow where Apache Pulsar and StreamNative's documentation disagree.
#pragma once

#include <cstdint>

namespace wt::pulsar {

enum class SchemaRules : std::uint8_t {
  // The default strategies are the documentation's, and the checks are the broker's.
  streamnative,
  // Everything is the broker's: the default strategy is FULL, and the type PROTOBUF has no checker.
  apache,
  // Everything is the documentation's: Avro's specification and Protobuf's field rules apply, KEY_VALUE
  // cannot evolve, and enforcement rejects consumers too.
  documented,
};

}  // namespace wt::pulsar
