// The order that Pulsar keeps on a connection. Clients match responses by their ids, so only the commands
// of one producer or consumer wait for each other.
#pragma once

#include <compare>
#include <cstdint>

#include "sim/faults/rules.h"
#include "sim/pulsar/handlers/command_fields.h"

namespace wt::pulsar {

// Commands with equal keys keep their order.
struct OrderKey {
  enum class Kind : std::uint8_t { producer, consumer, single };
  OrderKey(Kind of_kind, std::uint64_t with_id) : kind(of_kind), id(with_id) {}

  Kind kind;
  std::uint64_t id;

  // `serial` is new with each call, and sets a command without a producer or consumer apart from all others.
  static OrderKey of(const CommandFields& command, std::uint64_t serial) {
    if (command.producer_id) return {Kind::producer, *command.producer_id};
    if (command.consumer_id) return {Kind::consumer, *command.consumer_id};
    return {Kind::single, serial};
  }
  auto operator<=>(const OrderKey&) const = default;
};

// Whether a rule makes a command wait while those with other keys go on. A paused client and the handshake
// concern the whole connection.
inline bool postpones(const FaultDecision& decision, const CommandFields& command) {
  if (!decision || decision.is(FaultAction::pause_client) || command.type == CommandType::connect)
    return false;
  return decision.is(FaultAction::hold) || decision.delay_ns > 0;
}

}  // namespace wt::pulsar
