// Which requests of the wire become raw steps, and what those expect.
#pragma once

#include <vector>

#include "harness/replay/convert/wire.h"

namespace wt::harness::convert {

// How closely raw steps follow the wire. Each level is longer than the one before, and depends more on
// timing.
enum class Fidelity : std::uint8_t {
  translated_writes,  // As `brief`, but plain Kafka producers stay simulated ones.
  brief,              // Requests go to leaders and coordinators, whoever they are. Short pauses are left out.
  exact,              // They go to the recorded brokers, at the recorded times.
  // As `exact`, but each Pulsar connection is one client, which writes together what its broker has read
  // together. A Fetch expects no watermark, because a write that it has overtaken would come first.
  connections,
  // These two are as `connections`, with a remedy of interleaving.h each.
  simultaneous_reads,
  serial_writes,
};

constexpr bool keeps_connections(Fidelity fidelity) {
  return fidelity == Fidelity::connections || fidelity == Fidelity::simultaneous_reads ||
         fidelity == Fidelity::serial_writes;
}
constexpr bool is_exact(Fidelity fidelity) {
  return fidelity == Fidelity::exact || keeps_connections(fidelity);
}

// Whether simulated producers can stand in for all plain ones.
bool can_translate_writes(const Wire& wire);
// Returns a flag for each exchange.
std::vector<bool> kept_exchanges(const Wire& wire, const Transcript& transcript, Fidelity fidelity);
// Whether the later of two requests with one link and API repeats the earlier one, with the same outcome.
bool repeats(const Exchange& later, const Exchange& earlier);
DurationNs session_ns(const Link& link);
// Whether the broker has said that it is not the one for this request.
bool is_misdirected(const Exchange& exchange);
// Returns the parts of a response that tell its outcome.
json::object outcome_of(const json::object& response);

}  // namespace wt::harness::convert
