// What raw steps must know about each kind of request.
#pragma once

#include <cstdint>

#include "sim/pulsar/wire/command_types.h"

namespace wt::harness::convert {

// The enumerators have Kafka's names.
enum class KafkaApi : std::int16_t {
#define WT_API(key, name, ...) name = (key),
#include "sim/kafka/apis.inc"
};

struct RequestTraits {
  enum class Purpose : std::uint8_t {
    change,
    topic_change,  // It may create or delete a topic before its response.
    heartbeat,
    position,  // It reads or sets an offset, so a repeat changes nothing.
    fetch,
    permits,
    lookup,   // It matters only if it fails.
    session,  // A simulated client opens and keeps its connection by itself.
    secret,
  };
  enum class Addressee : std::uint8_t {
    coordinator,  // That of its group, or else of its transactional id, or else any broker.
    transaction_coordinator,
    leader,
    same_broker,
  };
  Purpose purpose = Purpose::change;
  Addressee addressee = Addressee::coordinator;
};
using Purpose = RequestTraits::Purpose;

RequestTraits traits_of(KafkaApi api);
RequestTraits traits_of(pulsar::CommandType command);

}  // namespace wt::harness::convert
